#include <algorithm>

#include "actors/monitor/content/forwarders.h"
#include "actors/monitor/content/slice_tree.h"
#include "actors/monitor/recovery/lost_and_found.h"
#include "actors/monitor/recovery/operations.h"
#include "actors/monitor/tree/operations.h"
#include "messages/crypto/customer_key.h"
#include "messages/doors/bucket_rules.h"

namespace dfs {

namespace {

// The entry `name` of a directory, which is made if it is not there; nothing when it is a file.
Result<std::optional<Ino>> directory_in(VersionedRows& rows, Ino parent, const std::string& name,
                                        uint32_t mode = 0755) {
  auto entry = rows.get<EntryRow>(keys::entry(parent, name));
  if (!entry) return entry.error();
  if (*entry) {
    const bool directory = (*entry)->type == FileType::directory;
    return directory ? std::optional<Ino>((*entry)->ino) : std::nullopt;
  }
  auto made = add_directory(rows, parent, name, mode, superuser());
  if (!made) return made.error();
  return std::optional<Ino>(*made);
}

struct Spot {
  Ino parent = 0;
  std::string name;
  std::string path;
  bool is_shared = false;  // users may reach into the directory, so only the mode protects the file
};

// Where the path can be had: no file is in its way and nothing has its name. The directories above
// it are made.
Result<std::optional<Spot>> spot_at(VersionedRows& rows, const std::string& path) {
  Spot spot{kRootIno, "", path};
  for (size_t begin = 1; begin <= path.size();) {
    const size_t end = std::min(path.find('/', begin), path.size());
    spot.name = path.substr(begin, end - begin);
    begin = end + 1;
    if (begin > path.size()) break;
    auto directory = directory_in(rows, spot.parent, spot.name);
    if (!directory) return directory.error();
    if (!*directory) return std::optional<Spot>();
    spot.parent = **directory;
  }
  auto entry = rows.get<EntryRow>(keys::entry(spot.parent, spot.name));
  if (!entry) return entry.error();
  if (spot.name.empty() || *entry) return std::optional<Spot>();
  return std::optional<Spot>(std::move(spot));
}

Result<Spot> lost_spot(VersionedRows& rows, const FoundFile& found, Recovery recovery) {
  // A restored cluster has users, and it may have a file of that name.
  const bool is_shared = recovery == Recovery::restore && rows.level() >= kSafeDefaultsLevel;
  const uint32_t mode = is_shared ? kLostAndFoundMode : recovery == Recovery::restore ? 0700 : 0755;
  std::string above = kLostAndFound;
  DFS_VALUE(std::optional<Ino> directory, directory_in(rows, kRootIno, above.substr(1), mode));
  for (int i = 2; !directory; ++i) {
    above = kLostAndFound + ("." + std::to_string(i));
    DFS_VALUE(directory, directory_in(rows, kRootIno, above.substr(1), mode));
  }
  // Somebody may have had a file of that very name there.
  DFS_VALUE(const Place place, find_free_name(rows, *directory, found.lost_name()));
  return Spot{*directory, place.name, above + "/" + place.name, is_shared};
}

// The bytes of a found file.
struct FoundBytes {
  Slice slice;
  bool encrypted = false;
};

// The file that an object or a member has gone into; 0: none yet. Nothing: it cannot go into one.
Result<std::optional<Ino>> taker_of(VersionedRows& rows, ObjectId object, uint32_t member) {
  DFS_VALUE(const auto row, rows.get<ObjectRow>(keys::object(object)));
  if (member == 0 && !row) return std::optional<Ino>(0);
  if (member == 0) return row->ino != 0 ? std::optional(row->ino) : std::nullopt;
  DFS_VALUE(const auto pack, rows.get<FoundPackRow>(keys::found_pack(object)));
  if (row && !pack) return std::optional<Ino>();
  if (pack && member <= pack->members.size()) return std::optional(pack->members[member - 1].ino);
  return Error{Code::invalid, "member " + std::to_string(member) + " of pack " +
                                  std::to_string(object) + " was not imported"};
}

// Both give the bytes one more reason to live.
Result<FoundBytes> take_object(VersionedRows& rows, const FoundFile& found, Ino ino) {
  const bool encrypted = found.seal.cipher != Cipher::none;
  ObjectRow object;
  object.ino = ino;
  object.size = found.size;
  object.crc32c = found.crc32c;
  if (encrypted) object.seal = {found.seal.cipher, found.seal.key, 0};
  if (rows.level() >= kFencingLevel) {
    object.seal.made_for = found.seal.made_for;
    object.seal.framed = found.seal.framed;
    object.seal.compression = found.seal.compression;
  }
  const uint64_t size = content_size_of(object);
  object.created_ms = found.written_ms;
  DFS_CHECK(add_object(rows, found.layout, std::move(object)));
  return FoundBytes{{found.file_offset, size, found.layout.object, 0}, encrypted};
}

Result<FoundBytes> take_member(VersionedRows& rows, const FoundFile& found, Ino ino) {
  const ObjectId id = found.layout.object;
  DFS_VALUE(FoundPackRow all, rows.require<FoundPackRow>(keys::found_pack(id)));
  const ObjectId member = all.members[found.member - 1].object;
  all.members[found.member - 1].ino = ino;
  rows.put(keys::found_pack(id), std::move(all));
  DFS_VALUE(const PackRow pack, rows.require<PackRow>(keys::pack(id)));
  DFS_VALUE(const ObjectRow object, rows.require<ObjectRow>(keys::object(member)));
  const Slice slice{found.file_offset, object.size, member, 0};
  Reasons reasons(rows);
  reasons.add({slice});
  DFS_CHECK(reasons.settle());
  rows.waive_quotas();  // a member that no file takes would die
  return FoundBytes{slice, pack.is_encrypted()};
}

Result<FoundBytes> take_found(VersionedRows& rows, const FoundFile& found, Ino ino) {
  return found.member != 0 ? take_member(rows, found, ino) : take_object(rows, found, ino);
}

Result<void> add_file_at(VersionedRows& rows, const FoundFile& found, const Spot& spot) {
  DFS_VALUE(const Ino ino, next_ino(rows));
  DFS_VALUE(const FoundBytes bytes, take_found(rows, found, ino));
  const bool is_sealed = found.seal.changes_bytes();
  InodeRow inode;
  inode.type = FileType::file;
  inode.mode = spot.is_shared ? found.mode & 0700 : found.mode;
  inode.size = bytes.slice.end();
  inode.crc32c = is_sealed ? 0 : found.crc32c;
  inode.crc32c_unknown = is_sealed || found.file_offset != 0;
  inode.encrypted = bytes.encrypted;
  if (has_customer_key(found.seal) && rows.level() >= kBucketRulesLevel) {
    const ObjectId own = found.layout.object;
    const ObjectId bound = rows.level() >= kFencingLevel ? found.seal.bound_to(own) : own;
    inode.key_check = key_check_of(bound, found.seal);
  }
  inode.created_ms = found.written_ms;
  inode.modified_ms = found.written_ms;
  inode.version = 1;
  inode.block_bytes = found.member != 0 ? 0 : found.layout.block_bytes;
  inode.slices = {bytes.slice};
  inode.sliced = found.member != 0 || found.file_offset != 0;
  rows.insert(keys::inode(ino), std::move(inode));
  rows.put(keys::entry(spot.parent, spot.name), EntryRow{ino, FileType::file, 0, 0});
  DFS_CHECK(touch_directory(rows, spot.parent, 1, 0));
  return count(rows, 1, 0);
}

// Writes the bytes over a file that was imported before.
Result<void> add_piece(VersionedRows& rows, const FoundFile& found, Ino ino) {
  DFS_VALUE(InodeRow inode, rows.require<InodeRow>(keys::inode(ino)));
  DFS_VALUE(const FoundBytes bytes, take_found(rows, found, ino));
  const Slice& slice = bytes.slice;
  Reasons reasons(rows);
  reasons.drop(slice.object);
  reasons.drop(inode.slices);
  SliceTree tree(rows, reasons, inode.slices);
  DFS_CHECK(tree.write(slice));
  DFS_VALUE(inode.slices, tree.store());
  reasons.add(inode.slices);
  inode.size = std::max(inode.size, slice.end());
  inode.sliced = inode.crc32c_unknown = true;
  inode.encrypted = inode.encrypted && bytes.encrypted;
  inode.modified_ms = found.written_ms;
  rows.amend(keys::inode(ino), inode);
  return reasons.settle();
}

// At its path, if that can be had.
Result<Spot> spot_for(VersionedRows& rows, const FoundFile& found, RebuildRow& rebuild) {
  if (!found.path.empty()) {
    auto spot = spot_at(rows, found.path);
    if (!spot) return spot.error();
    if (*spot) return std::move(**spot);
  }
  ++rebuild.lost;
  return lost_spot(rows, found, rebuild.kind);
}

}  // namespace

Result<void> check_imported_groups(VersionedRows& rows, const Layout& layout) {
  for (const GroupId group : layout.all_groups()) {
    auto row = rows.get<GroupRow>(keys::group(group));
    if (!row) return row.error();
    if (*row) continue;
    return Error{Code::invalid, "object " + std::to_string(layout.object) + " names group " +
                                    std::to_string(group) + ", which was not imported"};
  }
  return {};
}

Result<ImportFilesReply> import_files(VersionedRows& rows, const ImportFiles& request) {
  auto rebuild = active_rebuild(rows);
  if (!rebuild) return rebuild.error();
  auto cluster = rows.require<ClusterRow>(keys::cluster());
  if (!cluster) return cluster.error();
  ImportFilesReply reply;
  for (const FoundFile& found : request.files) {
    const ObjectId id = found.layout.object;
    DFS_VALUE(const std::optional<Ino> taker, taker_of(rows, id, found.member));
    reply.paths.emplace_back();
    if (taker != Ino{0}) continue;
    DFS_CHECK(check_imported_groups(rows, found.layout));
    cluster->next_object = std::max(cluster->next_object, id + 1);
    if (found.stands_for != 0 && found.member == 0 && rows.level() >= kFencingLevel) {
      DFS_CHECK(take_object(rows, found, 0));
      DFS_CHECK(forward_object(rows, found.stands_for, id));
      continue;
    }
    DFS_VALUE(const std::optional<Ino> first, taker_of(rows, found.onto, found.onto_member));
    if (first.value_or(0) != 0) {
      DFS_CHECK(add_piece(rows, found, *first));
      reply.paths.back() = found.path;
      continue;
    }
    auto spot = spot_for(rows, found, *rebuild);
    if (!spot) return spot.error();
    DFS_CHECK(add_file_at(rows, found, *spot));
    reply.paths.back() = std::move(spot->path);
    ++reply.imported;
  }
  rebuild->files += reply.imported;
  rows.put(keys::rebuild(), *rebuild);
  rows.put(keys::cluster(), std::move(*cluster));
  if (reply.imported > 0) {
    rows.note("files-rebuilt", {{"files", std::to_string(reply.imported)}});
  }
  reply.receipt = rows.receipt();
  return reply;
}

}  // namespace dfs
