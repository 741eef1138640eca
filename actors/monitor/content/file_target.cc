#include "actors/monitor/content/file_target.h"

#include <algorithm>

#include "actors/monitor/tree/fences.h"
#include "actors/monitor/tree/given.h"
#include "actors/monitor/tree/operations.h"
#include "messages/reasons.h"

namespace dfs {

namespace {

Error other_file(const std::string& path, bool gone) {
  return error_at(Code::conflict,
                  gone ? "the file to be replaced is gone" : "another file has that name by now",
                  path);
}

Result<void> check_version(const std::string& path, uint64_t expected,
                           const std::optional<InodeRow>& existing) {
  const uint64_t actual = existing ? existing->version : 0;
  if (expected == UINT64_MAX || expected == actual) return {};
  Error error = error_at(expected == 0 ? Code::exists : Code::conflict,
                         expected == 0 ? "the file exists already"
                         : actual == 0 ? "the file to be replaced is gone"
                                       : "the file was changed by someone else",
                         path);
  error.cause["version"] = std::to_string(actual);
  error.cause["expected"] = std::to_string(expected);
  return error;
}

}  // namespace

Result<Ino> add_inode(VersionedRows& rows, const Place& place, uint32_t mode, InodeRow& inode) {
  // The character device 0:0 opens nothing. overlayfs marks removed names with it.
  const bool whiteout =
      inode.type == FileType::character_device && inode.device == 0 && rows.knows_open_files();
  if (is_device(inode.type) && !whiteout && !rows.requester().admin) {
    return Error{Code::denied,
                 "only administrators make device nodes: " + shown(place.name),
                 {{"reason", reason::kRights}, {"right", "administrator"}}};
  }
  auto ino = next_ino(rows);
  if (!ino) return ino.error();
  auto directory = rows.require<InodeRow>(keys::inode(place.parent));
  if (!directory) return directory.error();
  inherit(inode, rows.requester(), *directory, mode);
  inode.parent = place.parent;
  inode.created_ms = rows.stamp_ms();
  rows.put(keys::entry(place.parent, place.name), EntryRow{*ino, inode.type, 0, 0});
  DFS_CHECK(touch_directory(rows, place.parent, 1, 0));
  DFS_CHECK(count(rows, 1, 0));
  return *ino;
}

Result<FileTarget> find_target(VersionedRows& rows, const std::string& path, uint64_t fence,
                               uint64_t expected_version, Ino expected_ino) {
  const Requester& who = rows.requester();
  DFS_CHECK(check_changes(who, path));
  auto place = find_place(rows, path, who);
  if (!place) return place.error();
  if (place->is_directory()) return error_at(Code::is_directory, "a directory has that name", path);
  FileTarget target{path, std::move(*place), {}};
  if (target.place.entry) {
    DFS_CHECK(check_regular(target.place.entry->type, path));
    auto inode = rows.require<InodeRow>(keys::inode(target.place.entry->ino));
    if (!inode) return inode.error();
    target.existing = std::move(*inode);
    DFS_CHECK(check_rights(who, *target.existing, kMayWrite, path));
  } else {
    DFS_CHECK(check_may_add(rows, target.place.parent, who, path));
  }
  const uint64_t written = target.existing ? target.existing->fence : 0;
  DFS_CHECK(check_fence(rows, path, fence, written));
  DFS_CHECK(check_version(path, expected_version, target.existing));
  const Ino ino = target.is_new() ? 0 : target.place.entry->ino;
  if (expected_ino != 0 && ino != expected_ino) return other_file(path, ino == 0);
  return target;
}

FileContent content_in(const InodeRow& file) {
  return {.size = file.size,
          .crc32c = file.crc32c,
          .crc32c_unknown = file.crc32c_unknown,
          .encrypted = file.encrypted,
          .block_bytes = file.block_bytes,
          .bytes = file.content,
          .slices = file.slices,
          .sliced = file.sliced,
          .type = is_special(file.type) ? file.type : FileType::file,
          .device = file.device,
          .etag = file.etag,
          .key_check = file.key_check};
}

FileContent content_in(const CommitFile& request) {
  FileContent content;
  content.size = request.size;
  content.crc32c = request.crc32c;
  content.encrypted = request.content_wrapped || request.seal.cipher != Cipher::none;
  content.bytes = request.content;
  content.edits = request.edits;
  if (request.layout.object == 0) return content;
  content.block_bytes = request.layout.block_bytes;
  content.slices.push_back({0, request.size, request.layout.object, 0});
  return content;
}

void take_content(InodeRow& file, FileContent content) {
  file.size = content.size;
  file.crc32c = content.crc32c;
  file.crc32c_unknown = content.crc32c_unknown;
  file.encrypted = content.encrypted;
  file.block_bytes = content.block_bytes;
  file.content = std::move(content.bytes);
  file.slices = std::move(content.slices);
  file.sliced = content.sliced;
  file.etag = std::move(content.etag);
  file.key_check = std::move(content.key_check);
}

Result<void> set_metadata(VersionedRows& rows, Ino ino, const Metadata& metadata) {
  DFS_VALUE(const auto row, rows.get<XattrRow>(keys::xattrs(ino)));
  std::vector<Xattr> all = row.value_or(XattrRow()).xattrs;
  const auto is_old = [](const Xattr& xattr) { return xattr.name.starts_with(kMetadataPrefix); };
  if (std::erase_if(all, is_old) == 0 && metadata.empty()) return {};
  for (const auto& [name, value] : metadata) all.push_back({kMetadataPrefix + name, {value}});
  std::sort(all.begin(), all.end(), [](const Xattr& a, const Xattr& b) { return a.name < b.name; });
  if (const char* why = bad_xattrs(all)) return {Code::too_large, why};
  replace_xattrs(rows, ino, std::move(all));
  return {};
}

Result<void> drop_etag(VersionedRows& rows, Ino ino, InodeRow& file) {
  if (!std::exchange(file.etag, {}).empty()) return set_metadata(rows, ino, {});
  if (rows.level() < kServersLevel) return {};
  DFS_VALUE(auto row, rows.get<XattrRow>(keys::xattrs(ino)));
  const auto is_label = [](const Xattr& xattr) {
    if (!xattr.name.starts_with(kMetadataPrefix)) return false;
    const std::string name = xattr.name.substr(std::string_view(kMetadataPrefix).size());
    return name == kTagsMetadata || name == kGrantsMetadata || name == kLabeledMetadata;
  };
  if (row && std::erase_if(row->xattrs, is_label) > 0) {
    replace_xattrs(rows, ino, std::move(row->xattrs));
  }
  return {};
}

Result<FileVersion> set_content(VersionedRows& rows, FileTarget target, FileContent content,
                                uint32_t mode, const GivenAttributes& given, uint64_t fence) {
  const bool created = target.is_new();
  InodeRow inode = created ? InodeRow() : std::move(*target.existing);
  const auto asked = asked_mode(rows, target.place.parent, mode, given.umask);
  if (!asked) return asked.error();
  FileVersion made;
  if (created) {
    inode.type = content.type;
    inode.device = content.device;
    auto added = add_inode(rows, target.place, *asked, inode);
    if (!added) return added.error();
    made.ino = *added;
  } else {
    made.ino = target.place.entry->ino;
    const Requester& who = rows.requester();
    if (who.rules >= 1 && !owns(who, inode)) drop_set_id(inode, who);
    DFS_CHECK(drop_capabilities(rows, made.ino));
    DFS_CHECK(drop_etag(rows, made.ino, inode));
    if (!content.edits && rows.knows_open_files()) inode.replaced = inode.version + 1;
  }
  take_content(inode, std::move(content));
  inode.appends = 0;
  inode.touch(rows.time_ms());
  rows.date_content(inode);
  inode.fence = std::max(inode.fence, fence);
  made.left_out = give(rows, given, *asked, created, inode);
  if (given.set_xattrs) {
    replace_xattrs(rows, made.ino, without_foreign_acl(rows, inode, given.xattrs));
  }
  made.version = ++inode.version;
  if (created) {
    rows.insert(keys::inode(made.ino), std::move(inode));
  } else {
    rows.put(keys::inode(made.ino), std::move(inode));
  }
  return made;
}

}  // namespace dfs
