// A rescued file gets its bytes, and then its name below the directory of its owner.
#include <ranges>

#include "actors/monitor/content/operations.h"
#include "actors/monitor/content/slice_tree.h"
#include "actors/monitor/recovery/lost_and_found.h"
#include "actors/monitor/rescue/operations.h"
#include "actors/monitor/retrieval/strangers.h"
#include "actors/monitor/tree/operations.h"
#include "messages/doors/buckets.h"

namespace dfs::rescue {

namespace {

constexpr uint32_t kOwnersOnly = 0700;

Result<void> add_stretch(VersionedRows& rows, Reasons& reasons, const CommitRescue& request,
                         RescuedFileRow& file) {
  const CommitFile& upload = request.uploads.front();
  const ObjectId id = upload.layout.object;
  DFS_CHECK(accept_object(rows, upload, 0));
  DFS_VALUE(ObjectRow object, rows.require<ObjectRow>(keys::object(id)));
  object.seal.made_for = upload.seal.made_for;
  rows.put(keys::object(id), std::move(object));
  file.has_plain |= upload.seal.cipher == Cipher::none;
  reasons.drop(id);
  reasons.drop(file.slices);
  SliceTree tree(rows, reasons, file.slices);
  DFS_CHECK(tree.write({request.file_offset, request.length, id, request.object_offset}));
  DFS_VALUE(file.slices, tree.store());
  reasons.add(file.slices);
  return {};
}

// A user of the lost timeline alone has left the uid to somebody else, or to nobody.
Result<Requester> owner_of(Rows& rows, const LostFile& file) {
  const retrieval::IdHolder former{false, file.uid, file.owner, file.owner_created_ms};
  const bool stays = former.name.empty();
  DFS_VALUE(retrieval::IdHolder now, retrieval::holder_of(rows, false, file.uid));
  if (!stays && !retrieval::is_same_holder(former, now)) {
    DFS_VALUE(now, retrieval::holder_of(rows, false, kAdminUid));
  }
  Requester owner = superuser();
  owner.uid = owner.gid = now.id;
  owner.user = now.name;
  if (now.name.empty() || now.name.contains('/') || now.name.starts_with('.'))
    owner.user = "uid-" + std::to_string(now.id);
  return owner;
}

// Makes the directory if it is missing, and adds its name to `path`.
Result<Ino> enter(VersionedRows& rows, const Place& place, uint32_t mode, const Requester& owner,
                  std::string& path) {
  path += "/" + place.name;
  if (place.entry) return place.entry->ino;
  DFS_VALUE(const Ino ino, add_directory(rows, place.parent, place.name, mode, owner));
  rows.note("directory-made", {{"path", path}, {"ino", std::to_string(ino)}});
  return ino;
}

// The rights of the lost timeline may be out of date. So only the owner gets the file.
Result<Place> make_way(VersionedRows& rows, const LostFile& file, const Requester& owner,
                       std::string& path) {
  DFS_VALUE(Place place, find_rescue_directory(rows));
  DFS_VALUE(Ino parent, enter(rows, place, kLostAndFoundMode, superuser(), path));
  const auto is_own = [&](const InodeRow& directory) { return directory.uid == owner.uid; };
  const std::string way = owner.user + file.path;
  const size_t last = way.rfind('/');
  for (const auto name : std::views::split(std::string_view(way).substr(0, last), '/')) {
    if (path.size() + name.size() + 2 * kNameBytesMax > kPathBytesMax) break;
    DFS_VALUE(place, find_free_name(rows, parent, {name.begin(), name.end()}, is_own));
    DFS_VALUE(parent, enter(rows, place, kOwnersOnly, owner, path));
  }
  DFS_VALUE(place, find_free_name(rows, parent, way.substr(last + 1)));
  path += "/" + place.name;
  return place;
}

InodeRow inode_for(const CommitRescue& request, const RescuedFileRow& content) {
  const LostFile& file = request.file;
  InodeRow inode;
  inode.type = file.type;
  inode.mode = file.mode & (file.type == FileType::link ? 0777 : kOwnersOnly);
  inode.size = file.size;
  inode.version = 1;
  inode.content = file.target;
  inode.key_check = file.key_check;
  inode.slices = content.slices;
  inode.sliced = inode.crc32c_unknown = file.type == FileType::file && file.size > 0;
  inode.encrypted = !content.slices.empty() && !content.has_plain;
  inode.set_modified_ns(file.modified_ns);
  return inode;
}

// The others may give rights.
std::vector<Xattr> xattrs_of_users(std::vector<Xattr> xattrs) {
  std::erase_if(xattrs, [](const Xattr& each) {
    return !each.name.starts_with(kXattrPrefix) ||
           each.name == std::string(kMetadataPrefix) + kGrantsMetadata;
  });
  return xattrs;
}

Result<void> add_file(VersionedRows& rows, const CommitRescue& request,
                      const RescuedFileRow& content) {
  DFS_VALUE(const Requester owner, owner_of(rows, request.file));
  std::string path;
  DFS_VALUE(const Place place, make_way(rows, request.file, owner, path));
  DFS_VALUE(const Ino ino, next_ino(rows));
  InodeRow inode = inode_for(request, content);
  inode.uid = owner.uid;
  inode.gid = owner.gid;
  inode.parent = place.parent;
  inode.created_ms = rows.time_ms();
  rows.date_content(inode);
  rows.insert(keys::inode(ino), inode);
  if (auto xattrs = xattrs_of_users(request.file.xattrs); !xattrs.empty())
    replace_xattrs(rows, ino, std::move(xattrs));
  rows.put(keys::entry(place.parent, place.name), EntryRow{ino, inode.type});
  DFS_CHECK(touch_directory(rows, place.parent, 1, 0));
  if (inode.type == FileType::link) {
    rows.note("link-made",
              {{"path", path}, {"ino", std::to_string(ino)}, {"target", inode.content.bytes}});
  } else {
    rows.note("file-committed", {{"path", path},
                                 {"ino", std::to_string(ino)},
                                 {"size", std::to_string(inode.size)},
                                 {"version", "1"}});
  }
  const std::string key = keys::numbered(kRescues, request.rescue);
  DFS_VALUE(auto rescue, rows.get<RescueRow>(key));
  if (rescue) {
    ++rescue->files;
    rescue->directory = path.substr(0, path.find('/', 1));
    rows.put(key, *rescue);
  }
  return count(rows, 1, 0);
}

}  // namespace

Result<RescueNoted> commit_rescue(VersionedRows& rows, const CommitRescue& request) {
  const std::string key = rescued_file_key(request.file.content);
  DFS_VALUE(const auto known, rows.get<RescuedFileRow>(key));
  RescuedFileRow file = known.value_or(RescuedFileRow());
  if (file.until != request.from || file.until == kWholeFile) {
    return error_at(Code::conflict, "another head rescues this file too", request.file.path);
  }
  rows.waive_quotas();  // the cluster has acknowledged these bytes
  Reasons reasons(rows);
  if (request.gives_up) {
    reasons.drop(file.slices);
    if (known) rows.erase<RescuedFileRow>(key);
  } else {
    if (!request.uploads.empty()) DFS_CHECK(add_stretch(rows, reasons, request, file));
    file.until = request.until;
    if (file.until == kWholeFile) {
      DFS_CHECK(add_file(rows, request, file));
      file.slices.clear();
    }
    rows.put(key, file);
  }
  DFS_CHECK(reasons.settle());
  return RescueNoted();
}

}  // namespace dfs::rescue
