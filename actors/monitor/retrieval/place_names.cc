// Puts the files and directories of a point into the tree.
#include "actors/monitor/retrieval/placing.h"
#include "actors/monitor/tree/bucket_rows.h"
#include "actors/monitor/tree/names.h"
#include "actors/monitor/tree/operations.h"
#include "actors/monitor/tree/under_locks.h"

namespace dfs::retrieval {

namespace {

// No row holds a version that another client than S3 has written.
Result<void> keep_latest_version(VersionedRows& rows, const std::string& path) {
  for (size_t end = path.find('/', 1); end != path.npos; end = path.find('/', end + 1)) {
    DFS_VALUE(const auto row, rows.get<BucketRow>(bucket_key(path.substr(0, end))));
    if (!row) continue;
    DFS_VALUE(const Bucket bucket, find_bucket(rows, path.substr(0, end), superuser()));
    DFS_VALUE(const auto all, KeyVersions::load(rows, bucket, path.substr(end + 1), superuser()));
    if (!all.are_kept() || !all.file() || all.latest()->recorded) continue;
    KeyVersion version = *all.latest();
    version.latest = false;
    version.replaced_ms = rows.time_ms();
    Reasons reasons(rows);
    all.record(rows, reasons, version);
    DFS_CHECK(reasons.settle());
  }
  return {};
}

// The history keeps the file, as after a removal.
Result<void> give_way(VersionedRows& rows, const Place& place, const std::string& path) {
  if (!place.entry) return {};
  DFS_CHECK(keep_latest_version(rows, path));
  Remove removal{path};
  removal.under = {true, "vault restore", {}};
  DFS_CHECK(remove(rows, removal));
  return {};
}

Result<void> add_entry(VersionedRows& rows, const Place& place, const EntryRow& entry) {
  rows.put(keys::entry(place.parent, place.name), entry);
  return touch_directory(rows, place.parent, 1, entry.type == FileType::directory ? 1 : 0);
}

void note_new_inode(VersionedRows& rows, const std::string& path, Ino ino, const InodeRow& inode) {
  std::map<std::string, std::string> fields = {{"path", path}, {"ino", std::to_string(ino)}};
  if (inode.type == FileType::directory) return rows.note("directory-made", std::move(fields));
  if (inode.type == FileType::link) {
    fields["target"] = inode.content.bytes;
    return rows.note("link-made", std::move(fields));
  }
  if (is_special(inode.type)) {
    fields["type"] = type_word(inode.type);
    return rows.note("file-made", std::move(fields));
  }
  fields["size"] = std::to_string(inode.size);
  fields["version"] = std::to_string(inode.version);
  rows.note("file-committed", std::move(fields));
}

Result<void> add_new_inode(Placing& placing, const Place& place, const RetrievedItem& item) {
  VersionedRows& rows = placing.rows;
  DFS_VALUE(InodeRow inode, placing.new_inode(item));
  DFS_VALUE(const Ino ino, next_ino(rows));
  inode.parent = place.parent;
  placing.reasons.add(inode.slices);
  rows.insert(keys::inode(ino), inode);
  if (!item.xattrs.empty()) replace_xattrs(rows, ino, item.xattrs);
  DFS_CHECK(add_entry(rows, place, {ino, inode.type}));
  const std::string path = placing.order.target(item.path);
  DFS_CHECK(placing.check_content(path, {ino, inode}));
  note_new_inode(rows, path, ino, inode);
  return inode.type == FileType::directory ? count(rows, 0, 1) : count(rows, 1, 0);
}

void give_rights(VersionedRows& rows, Found directory, const InodeRow& former) {
  InodeRow& inode = directory.inode;
  inode.uid = former.uid;
  inode.gid = former.gid;
  inode.mode = former.mode;
  inode.acl = former.acl;
  inode.default_acl = former.default_acl;
  rows.put(keys::inode(directory.ino), std::move(inode));
}

Result<void> give_quota(VersionedRows& rows, const std::string& path, Ino ino, const Blob& row) {
  DFS_VALUE(const QuotaRow former, decode<QuotaRow>(row.bytes));
  DFS_CHECK(set_quota(rows, {path, 0, false, true, former.bytes_max, true, former.files_max}));
  DFS_VALUE(QuotaRow quota, rows.require<QuotaRow>(keys::quota_of_directory(ino)));
  quota.by_uid = former.by_uid;
  rows.put(keys::quota_of_directory(ino), std::move(quota));
  return {};
}

}  // namespace

// A directory has its rights before it gets the files that they protect.
Result<void> enter_directory(Placing& placing, const RetrievedItem& item) {
  VersionedRows& rows = placing.rows;
  const OrderRow& order = placing.order;
  const std::string path = order.target(item.path);
  const bool overwrites = order.overwrites && is_within(item.path, order.view.path);
  DFS_VALUE(const Place place, find_place(rows, path, superuser()));
  const Error taken = error_at(Code::exists, "something else has the name", path);
  if (!place.is_directory()) {
    if (place.entry && !overwrites) return taken;
    DFS_CHECK(give_way(rows, place, path));
    ++placing.order.view.directories;
    return add_new_inode(placing, place, item);
  }
  DFS_VALUE(const Found former, file_of(item));
  DFS_VALUE(const Found present, find(rows, path, superuser()));
  if (is_made_for(order, present, former.inode)) return {};
  if (path == order.view.unfinished) return taken;
  if (!overwrites) return {};
  give_rights(rows, present, former.inode);
  replace_xattrs(rows, present.ino, item.xattrs);
  rows.note("attributes-set", {{"path", path}});
  return {};
}

// The quota comes last, because the tree may have been above it.
Result<void> leave_directory(Placing& placing, const RetrievedItem& item) {
  VersionedRows& rows = placing.rows;
  const std::string path = placing.order.target(item.path);
  DFS_VALUE(const Found former, file_of(item));
  DFS_VALUE(const Found present, find(rows, path, superuser()));
  if (present.inode.type != FileType::directory) {
    return {Code::not_directory, "a file has its name; move that away"};
  }
  const bool is_new = is_made_for(placing.order, present, former.inode);
  if (!is_new && !placing.order.overwrites) return {};
  // An earlier restore may have made the directory, and not reached its end.
  const bool completes = is_new || has_come_back(present, former);
  const SetAttributes last{.path = path,
                           .set_retention = completes && present.inode.retention_ms == 0,
                           .retention_ms = former.inode.retention_ms,
                           .set_modified = true,
                           .modified_ns = former.inode.modified_ns()};
  DFS_CHECK(apply_attributes(rows, last, present));
  if (!completes || item.row.bytes.empty()) return {};
  DFS_VALUE(const auto quota, rows.get<QuotaRow>(keys::quota_of_directory(present.ino)));
  if (quota && !is_new) return {};
  return give_quota(rows, path, present.ino, item.row);
}

Result<void> place_file(Placing& placing, const RetrievedItem& item) {
  VersionedRows& rows = placing.rows;
  RestoreProgress& view = placing.order.view;
  const std::string path = placing.order.target(item.path);
  DFS_VALUE(const Found former, file_of(item));
  DFS_VALUE(const FileFate fate, fate_of_file(rows, placing.order, item));
  if (has_several_names(former.inode) && (fate.is_same || !fate.stays)) {
    rows.put(key_in(kLinked, view.number, item.ino), LinkedRow{path});
  }
  const bool mends = item.mends && fate.kept;
  if (mends) DFS_CHECK(placing.mend_file(item, *fate.kept));
  if (mends && fate.stays) view.bytes += former.inode.size;
  ++(fate.stays && !mends ? view.kept : view.files);
  if (fate.stays) return {};
  DFS_CHECK(give_way(rows, fate.place, path));
  if (!fate.twin) {
    view.bytes += former.inode.size;
    return add_new_inode(placing, fate.place, item);
  }
  DFS_CHECK(require_name_index(rows));
  DFS_CHECK(add_other_name(rows, *fate.twin, fate.place));
  rows.note("name-added", {{"path", path}, {"ino", std::to_string(fate.twin->entry->ino)}});
  return add_entry(rows, fate.place, *fate.twin->entry);
}

Result<void> publish_tree(Placing& placing) {
  RestoreProgress& view = placing.order.view;
  if (view.unfinished.empty()) return {};
  DFS_CHECK(rename(placing.rows, {std::exchange(view.unfinished, {}), view.to, false}));
  return {};
}

}  // namespace dfs::retrieval
