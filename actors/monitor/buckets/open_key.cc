#include "actors/monitor/buckets/key_labels.h"
#include "actors/monitor/buckets/key_versions.h"
#include "actors/monitor/buckets/operations.h"
#include "actors/monitor/content/object_pools.h"
#include "actors/monitor/mounts/operations.h"
#include "actors/monitor/tree/operations.h"

namespace dfs {

namespace {

// The file at a path, wherever symbolic links lead.
Result<KeyVersion> file_behind(Rows& rows, const std::string& path, const Requester& who) {
  DFS_VALUE(const ResolvePathReply real, resolve_path(rows, ResolvePath{path}, who));
  DFS_CHECK(check_within(who, real.path));
  DFS_VALUE(Found file, find(rows, real.path, who));
  if (file.inode.type != FileType::file) return no_such_path(path);
  DFS_CHECK(check_rights(who, file.inode, kMayRead, path));
  DFS_CHECK(check_content_kept(file.inode, path));
  DFS_VALUE(Metadata metadata, metadata_of_key(rows, file));
  return KeyVersion{.file = std::move(file), .metadata = std::move(metadata), .latest = true};
}

}  // namespace

Result<KeyVersion> version_to_read(Rows& rows, const KeyName& name, const Requester& who,
                                   bool follows_links) {
  DFS_CHECK(check_within(who, name.path()));
  DFS_VALUE(const Bucket bucket, find_bucket(rows, name.bucket, who));
  DFS_VALUE(const KeyVersions versions, KeyVersions::load(rows, bucket, name.key, who));
  if (follows_links && !versions.file() && name.version.empty() && !name.is_directory()) {
    Result<KeyVersion> linked = file_behind(rows, name.path(), who);
    const Code code = linked.code();
    if (!leads_nowhere(code) && code != Code::loop && code != Code::bad_name) return linked;
  }
  DFS_VALUE(KeyVersion version, versions.open(name.version, who, kMayRead));
  if (version.latest && bucket.documents.contains(document::kLifecycle)) {
    DFS_VALUE(version.born_ms, born_ms(rows, name.path(), version.file->inode));
  }
  return version;
}

Result<KeyView> open_key(Rows& rows, const ClusterView& cluster, const OpenKey& request,
                         const Requester& who, const Unwrap& unwrap) {
  const KeyName& name = request.name;
  DFS_VALUE(KeyVersion version, request.at == 0 ? version_to_read(rows, name, who, !request.plain)
                                                : file_behind(rows, name.path(), who));
  const Found& file = *version.file;
  if (!request.knows_key_checks) DFS_CHECK(check_no_customer_key(file.inode, name.path()));
  KeyView view{entry_of(name.key, file), std::move(version.metadata), version.lock};
  view.entry.version = version.id;
  view.entry.latest = version.latest;
  view.born_ms = version.born_ms;
  DFS_VALUE(view.entry.pool, ChosenPools(rows).of(file.inode, name.path()));
  DFS_VALUE(view.content, slices_of(rows, cluster, file, request.range, unwrap));
  view.content.path = name.path();
  view.key_check = file.inode.key_check;
  if (view.key_check.bytes.empty()) return view;
  for (const ObjectView& object : view.content.objects) {
    DFS_VALUE(ObjectRow row, rows.require<ObjectRow>(keys::object(object.layout.object)));
    view.wrapped_keys.push_back(std::move(row.seal.key));
  }
  return view;
}

}  // namespace dfs
