#include "actors/monitor/tree/bucket_rows.h"

#include "actors/monitor/rows/lease_guard.h"
#include "actors/monitor/tree/former_rules.h"
#include "actors/monitor/tree/tree.h"

namespace dfs {

Result<void> move_buckets(VersionedRows& rows, const std::string& from, const std::string& to) {
  const std::string prefix = bucket_key(from);
  DFS_VALUE(const auto found, rows.first_keys(prefix, kBatchMax + 1));
  if (found.size() > kBatchMax) {
    return error_at(Code::too_large, "the directory has over 4096 buckets with settings", from);
  }
  for (const std::string& key : found) {
    // This command may have erased the row, or put the other bucket of an exchange here.
    DFS_VALUE(const BucketRow row, Rows(rows.table()).require<BucketRow>(key));
    DFS_VALUE(const auto present, rows.get<BucketRow>(key));
    DFS_VALUE(const auto versions, rows.first_keys(keys::with_u64(keys::kKeyVersion, row.ino), 1));
    if (!versions.empty()) {
      return error_at(Code::not_empty, "a bucket keeps versions; first delete them through S3",
                      key.substr(1, key.size() - 2));
    }
    if (present && present->ino == row.ino) rows.erase<BucketRow>(key);
    if (!to.empty()) rows.put(bucket_key(to) + key.substr(prefix.size()), row);
    if (!row.documents.contains(document::kNotification)) continue;
    const std::string bucket = key.substr(1, key.size() - 2);
    DFS_CHECK(keep_former_rules(rows, bucket));
    if (!to.empty()) DFS_CHECK(keep_former_rules(rows, to + bucket.substr(from.size())));
  }
  if (!found.empty() && !to.empty()) LeaseGuard::note_new_rules(rows, to);
  return {};
}

}  // namespace dfs
