// The quota that an owner gives their bucket.
#include "actors/monitor/buckets/buckets.h"
#include "actors/monitor/buckets/operations.h"
#include "actors/monitor/tree/operations.h"
#include "actors/monitor/tree/user_shares.h"

namespace dfs {

namespace {

// Only directly below a directory of the administrators, so that no user piles quotas up on a path.
Result<void> check_may_add_quota(VersionedRows& rows, const Bucket& bucket) {
  DFS_VALUE(const InodeRow above, rows.require<InodeRow>(keys::inode(bucket.inode.parent)));
  if (above.uid != kAdminUid) {
    return error_at(Code::denied, "only an administrator sets a quota for", bucket.path);
  }
  DFS_VALUE(const TreeRow tree, rows.require<TreeRow>(keys::tree()));
  if (tree.quotas >= kQuotasOfOwnersMax) {
    return Error{Code::too_large,
                 "the cluster has " + std::to_string(tree.quotas) +
                     " quotas, and only an administrator adds more",
                 {{"limit", std::to_string(kQuotasOfOwnersMax)}}};
  }
  const uint32_t uid = rows.requester().uid;
  return check_share_of_user<QuotaRow>(
      rows, {keys::kQuota, kQuotasOfOwnersMax, "quotas", "remove one that is not needed"},
      tree.quotas, [uid](const QuotaRow& row) { return row.by_uid == uid; });
}

}  // namespace

Result<SetQuotaReply> set_bucket_quota(VersionedRows& rows, const SetBucketQuota& request) {
  const Requester& who = rows.requester();
  DFS_CHECK(check_changes(who, request.bucket));
  DFS_VALUE(const Bucket bucket, find_bucket(rows, request.bucket, who));
  DFS_CHECK(check_bucket_owner(who, bucket, "may not change the bucket"));
  DFS_VALUE(const auto known, rows.get<QuotaRow>(keys::quota_of_directory(bucket.ino)));
  const bool limits = request.bytes != 0 || request.files != 0;
  if (!known && !limits) return SetQuotaReply{rows.receipt()};
  if (!who.admin && known && known->by_uid == kAdminUid) {
    return error_at(Code::denied, "an administrator has set this quota; ask them to change it",
                    bucket.path);
  }
  if (!who.admin && !known) DFS_CHECK(check_may_add_quota(rows, bucket));
  return set_quota(rows, {bucket.path, 0, !limits, true, request.bytes, true, request.files});
}

}  // namespace dfs
