#include "actors/monitor/buckets/key_files.h"

#include <algorithm>

#include "actors/monitor/buckets/key_labels.h"
#include "actors/monitor/rows/move_rows.h"
#include "actors/monitor/tree/operations.h"
#include "messages/crypto/hashes.h"
#include "messages/reasons.h"

namespace dfs {

namespace {

// The bucket keeps others out. A default access list takes the place of this mask.
constexpr uint32_t kKeyUmask = 022;

// The entries for certain users and groups.
std::vector<AclEntry> named_entries(std::vector<AclEntry> acl) {
  std::erase_if(acl, [](const AclEntry& entry) {
    return entry.tag != AclTag::user && entry.tag != AclTag::group;
  });
  return acl;
}

// Whether the directory lets other users in or keeps others out than the one above it.
bool has_own_rights(const InodeRow& inode, const InodeRow& above) {
  Requester owner;
  owner.uid = inode.uid;
  owner.gid = above.gid;  // the heads do not know the groups of an absent user
  const auto is_own = [&](const std::vector<AclEntry>& acl) {
    const std::vector<AclEntry> named = named_entries(acl);
    return named != named_entries(above.acl) && named != named_entries(above.default_acl);
  };
  const bool given_away =
      inode.uid != kAdminUid && above.default_acl.empty() && !may(owner, above, kMayWrite);
  const bool stricter = (above.mode & ~inode.mode & 055) != 0;
  const bool open_to_all = (inode.mode & ~above.mode & 002) != 0;
  return given_away || stricter || open_to_all || is_own(inode.acl) || is_own(inode.default_acl);
}

// Whether a user gave the directory something that the next put would not bring back.
Result<bool> has_own_settings(Rows& rows, const Found& directory) {
  const InodeRow& inode = directory.inode;
  DFS_VALUE(const InodeRow above, rows.require<InodeRow>(keys::inode(inode.parent)));
  DFS_VALUE(const auto quota, rows.get<QuotaRow>(keys::quota_of_directory(directory.ino)));
  DFS_VALUE(const bool xattrs, has_xattrs(rows, directory.ino));
  DFS_VALUE(const auto rule, rows.get<MoveRuleRow>(keys::move_rule(directory.ino)));
  return quota || xattrs || rule || has_own_rights(inode, above) || !inode.pool.empty() ||
         inode.retention_ms != 0;
}

}  // namespace

std::string hex_digits(uint64_t number) {
  std::string bytes;
  append_u64(bytes, number);
  return to_hex(bytes);
}

std::string id_of(const VersionedRows& rows, uint64_t number) {
  return hex_digits(number) + (rows.level() >= kBucketRulesLevel ? "z" : "");
}

std::string etag_of(const Found& file) {
  if (!file.inode.etag.empty()) return file.inode.etag;
  if (file.inode.size == 0) return "d41d8cd98f00b204e9800998ecf8427e";  // MD5 of no bytes
  const uint64_t version = file.inode.version ^ (uint64_t{file.inode.stamp} << 32);
  return hex_digits(file.ino) + hex_digits(version) + "-1";
}

bool is_directory_key(const InodeRow& inode) {
  return inode.type == FileType::directory && (inode.entries == 0 || !inode.etag.empty());
}

KeyEntry entry_of(std::string key, const Found& file) {
  const InodeRow& inode = file.inode;
  return {std::move(key), KeyKind::object, inode.size, inode.modified_ms, etag_of(file), inode.uid};
}

// A user may make a file younger with `touch`, but neither older nor younger than that call.
Result<int64_t> born_ms(Rows& rows, const std::string& path, const InodeRow& file) {
  DFS_VALUE(const int64_t here_ms, named_ms(rows, path));
  const int64_t touched_ms = std::min(file.modified_ms, std::max(file.since_ms, file.changed_ms));
  if (file.origin_ms != 0 && here_ms <= file.imported_ms) {
    return std::max(file.origin_ms, touched_ms);
  }
  return std::max({here_ms, file.content_ms(), touched_ms});
}

bool leads_nowhere(Code code) {
  return code == Code::not_found || code == Code::not_directory || code == Code::is_link;
}

Result<std::optional<Found>> find_key_file(Rows& rows, const KeyName& name, const Requester& who) {
  Result<Found> found = find(rows, name.path(), who);
  if (!found && !leads_nowhere(found.code())) return found.error();
  const bool is_key = found && (name.is_directory() ? is_directory_key(found->inode)
                                                    : found->inode.type == FileType::file);
  return is_key ? std::optional(std::move(*found)) : std::nullopt;
}

Result<void> check_may_put(Rows& rows, const std::string& path, const Requester& who) {
  const std::string first = first_missing(rows, path);
  DFS_CHECK(check_changes(who, path));
  DFS_VALUE(const Place place, find_place(rows, first, who));
  if (!place.entry) return check_may_add(rows, place.parent, who, first);
  DFS_VALUE(const InodeRow inode, rows.require<InodeRow>(keys::inode(place.entry->ino)));
  DFS_CHECK(check_rights(who, inode, kMayWrite, path));
  return check_regular(inode.type, path);
}

Result<void> check_conditions(const KeyConditions& conditions, const std::optional<Found>& file,
                              const std::string& path) {
  const auto names_file = [&](const std::vector<std::string>& tags) {
    const auto fits = [&](const std::string& tag) { return tag == "*" || tag == etag_of(*file); };
    return file && std::any_of(tags.begin(), tags.end(), fits);
  };
  const bool matches = conditions.match.empty() || names_file(conditions.match);
  if (matches && !names_file(conditions.none_match)) return {};
  Error error = error_at(Code::conflict, "the condition does not hold for", path);
  if (!file) error.cause["missing"] = "yes";
  return because(reason::kCondition, std::move(error));
}

Result<void> check_encrypts(VersionedRows& rows, const KeyName& name) {
  if (rows.level() >= kServersLevel) return {};
  DFS_VALUE(const bool encrypted, goes_to_encrypted_pool(rows, first_missing(rows, name.path())));
  if (encrypted) return {};
  return error_at(Code::unsupported,
                  "server-side encryption needs an encrypted pool (dfsctl setattr --pool)",
                  name.bucket);
}

Result<Metadata> metadata_of(Rows& rows, Ino ino) {
  DFS_VALUE(const auto row, rows.get<XattrRow>(keys::xattrs(ino)));
  const std::string_view prefix = kMetadataPrefix;
  Metadata metadata;
  if (!row) return metadata;
  for (const auto& [name, value] : row->xattrs) {
    if (name.starts_with(prefix)) metadata[name.substr(prefix.size())] = value.bytes;
  }
  return metadata;
}

Result<Ino> make_key_directory(VersionedRows& rows, const std::string& path) {
  const std::string first = first_missing(rows, path + "/key");
  DFS_VALUE(const auto made, make_dir(rows, MakeDir{path, true, 0777, {.umask = kKeyUmask}}));
  Ino ino = made.ino;
  for (size_t end = path.size(); end >= first.size(); end = path.rfind('/', end - 1)) {
    DFS_VALUE(InodeRow inode, rows.require<InodeRow>(keys::inode(ino)));
    if (std::exchange(inode.stays, false)) {
      inode.by_put = true;
      rows.put(keys::inode(ino), inode);
    }
    ino = inode.parent;
  }
  return made.ino;
}

Result<Found> write_key_file(VersionedRows& rows, Reasons& reasons, const std::string& path,
                             FileContent content, const Metadata& metadata) {
  Result<FileTarget> target = find_target(rows, path, 0, UINT64_MAX);
  if (target.code() == Code::not_found) {
    DFS_CHECK(make_key_directory(rows, path.substr(0, path.rfind('/'))));
    target = find_target(rows, path, 0, UINT64_MAX);
  }
  if (!target) return target.error();
  // Versions that follow each other are one reason for an object (former_content.h).
  std::vector<Slice> added = content.slices;
  if (target->existing) {
    const std::set<ObjectId> named = objects_in(target->existing->slices);
    std::erase_if(added, [&](const Slice& slice) { return named.contains(slice.object); });
  }
  reasons.add(added);
  DFS_VALUE(const FileVersion made, set_content(rows, std::move(*target), std::move(content), 0666,
                                                {.umask = kKeyUmask}, 0));
  DFS_CHECK(set_metadata(rows, made.ino, metadata));
  DFS_VALUE(InodeRow inode, rows.require<InodeRow>(keys::inode(made.ino)));
  rows.note("file-committed", {{"path", path},
                               {"ino", std::to_string(made.ino)},
                               {"size", std::to_string(inode.size)},
                               {"version", std::to_string(made.version)}});
  Found file{made.ino, std::move(inode)};
  DFS_CHECK(attach_labels(rows, file, metadata));
  return file;
}

Result<void> prune_directories(VersionedRows& rows, const Bucket& bucket, std::string path,
                               Pruning pruning) {
  for (path.resize(path.rfind('/')); path != bucket.path; path.resize(path.rfind('/'))) {
    DFS_VALUE(const Found directory, find(rows, path, superuser()));
    if (directory.inode.entries > 0 || directory.inode.stays || !directory.inode.etag.empty())
      break;
    if (pruning == Pruning::only_by_put && !directory.inode.by_put) break;
    DFS_VALUE(const bool stays, has_own_settings(rows, directory));
    if (stays) break;
    const Result<RemoveReply> removed = remove(rows, Remove{path});
    if (removed.code() == Code::denied || removed.code() == Code::not_empty) break;
    if (!removed) return removed.error();
  }
  return {};
}

}  // namespace dfs
