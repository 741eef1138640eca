#include "actors/monitor/tree/bucket_rows.h"

#include "actors/monitor/rows/lease_guard.h"
#include "actors/monitor/tree/former_rules.h"
#include "actors/monitor/tree/tree.h"
#include "messages/raft.h"

namespace dfs {

namespace {

std::string_view directory_above(std::string_view path) {
  return path.substr(0, path.rfind('/'));
}

bool has_bucket_name(const std::string& path) {
  return bad_bucket(path.substr(path.rfind('/') + 1)) == nullptr;
}

// The heads do not know which directories the gateways serve. But a bucket is still one after a
// rename within its directory. Anywhere else, nobody could see its rules or remove them.
Result<void> move_lifecycle(VersionedRows& rows, const std::string& from, const std::string& to,
                            BucketRow& row) {
  if (rows.level() < kServersLevel || !row.documents.contains(document::kLifecycle)) return {};
  Rows before(rows.table());
  DFS_VALUE(const bool obeyed, obeys_lifecycle(before, from, row));
  row.rules_belong = obeyed && directory_above(from) == directory_above(to) && has_bucket_name(to);
  if (row.rules_belong) return {};
  row.documents.erase(document::kLifecycle);
  rows.note(
      "bucket-set",
      {{"path", to}, {"changed", document::kLifecycle}, {"public", publicity_of(row.documents)}});
  return {};
}

}  // namespace

// Below kServersLevel, a rule follows its directory anywhere. Such a rule counts only in the usual
// directory of buckets, or if its directory has never moved.
Result<bool> obeys_lifecycle(Rows& rows, const std::string& path, const BucketRow& row) {
  if (!row.documents.contains(document::kLifecycle) || !has_bucket_name(path)) return false;
  if (row.rules_belong || directory_above(path) == kBucketsRoot) return true;
  DFS_VALUE(const Found bucket, find(rows, path, superuser()));
  DFS_VALUE(const int64_t here_ms, named_ms(rows, path));
  return here_ms <= bucket.inode.created_ms;
}

Result<void> move_buckets(VersionedRows& rows, const std::string& from, const std::string& to) {
  const std::string prefix = bucket_key(from);
  DFS_VALUE(const auto found, rows.first_keys(prefix, kBatchMax + 1));
  if (found.size() > kBatchMax) {
    return error_at(Code::too_large, "the directory has over 4096 buckets with settings", from);
  }
  for (const std::string& key : found) {
    const std::string bucket = key.substr(1, key.size() - 2);
    const std::string moved = to + bucket.substr(from.size());
    // This command may have erased the row, or put the other bucket of an exchange here.
    DFS_VALUE(BucketRow row, Rows(rows.table()).require<BucketRow>(key));
    DFS_VALUE(const auto present, rows.get<BucketRow>(key));
    DFS_VALUE(const auto versions, rows.first_keys(keys::with_u64(keys::kKeyVersion, row.ino), 1));
    if (!versions.empty()) {
      return error_at(Code::not_empty, "a bucket keeps versions; first delete them through S3",
                      bucket);
    }
    if (present && present->ino == row.ino) rows.erase<BucketRow>(key);
    if (!to.empty()) {
      DFS_CHECK(move_lifecycle(rows, bucket, moved, row));
      const bool has_settings =
          row.settings.versioning != Versioning::off || !row.documents.empty();
      if (has_settings) rows.put(bucket_key(moved), row);
    }
    if (!row.documents.contains(document::kNotification)) continue;
    DFS_CHECK(keep_former_rules(rows, bucket));
    if (!to.empty()) DFS_CHECK(keep_former_rules(rows, moved));
  }
  if (!found.empty() && !to.empty()) LeaseGuard::note_new_rules(rows, to);
  return {};
}

}  // namespace dfs
