#include "actors/monitor/mounts/allowances.h"

#include <algorithm>

#include "actors/monitor/mounts/lease_changes.h"
#include "actors/monitor/tree/inode_rules.h"
#include "actors/monitor/tree/quotas.h"

namespace dfs {

namespace {

constexpr int64_t kAskForRoomAgainMs = 5000;
// A command sees the quotas as they were before it. So it needs room for itself and for the next.
constexpr size_t kOwnQueues = 2;

// The pool of new files there. `conflict` if a directory from the root on has an unknown rule.
Result<std::string> pool_behind_way(Rows& rows, Ino directory, const LeaseRow& lease) {
  std::vector<Ino> directories;
  directories.reserve(lease.way.size() + 1);
  for (const CachedName& step : lease.way) directories.push_back(step.directory);
  directories.push_back(directory);
  std::string pool;
  for (const Ino ino : directories) {
    DFS_VALUE(const InodeRow inode, rows.require<InodeRow>(keys::inode(ino)));
    if (has_unknown_rules(inode)) return no_lease("only the heads know a rule there", kBarredMs);
    if (!inode.pool.empty()) pool = inode.pool;
  }
  return pool;
}

Result<void> set_room_aside(VersionedRows& rows, MountId mount, Ino directory, LeaseRow& lease) {
  DFS_VALUE(const std::vector<Ino> above, quotas_above(rows, directory));
  std::vector<std::string> quotas;
  quotas.reserve(above.size() + lease.owners.size());
  for (const Ino each : above) quotas.push_back(keys::quota_of_directory(each));
  for (const uint32_t owner : lease.owners) quotas.push_back(keys::quota_of_user(owner));
  lease.quotas.clear();
  for (std::string& key : quotas) {
    DFS_VALUE(const auto quota, rows.get<QuotaRow>(key));
    if (!quota) continue;
    if (quota->counting || !rows.leases()->leaves_room(key, *quota, mount, kOwnQueues)) {
      return no_lease("a quota has no room for queued changes", kAskForRoomAgainMs);
    }
    lease.quotas.push_back({std::move(key)});
  }
  return {};
}

// A new quota of a user recalls all write leases.
Result<bool> any_user_has_quota(Rows& rows) {
  std::string prefix = keys::quota_of_user(0);
  prefix.resize(prefix.size() - sizeof(uint64_t));
  DFS_VALUE(const auto first, rows.first_keys(prefix, 1));
  return !first.empty();
}

}  // namespace

Result<Allowance> allow_queue(VersionedRows& rows, MountId mount, Ino directory, uint32_t owner,
                              LeaseRow& lease) {
  const Requester& who = rows.requester();
  if (!std::ranges::contains(lease.owners, owner)) lease.owners.push_back(owner);
  if ((owner != who.uid && !who.admin) || lease.owners.size() > kAllowanceOwnersMax) {
    return no_lease("it has no room for this owner", kAskForRoomAgainMs);
  }
  DFS_VALUE(std::string pool, pool_behind_way(rows, directory, lease));
  DFS_CHECK(set_room_aside(rows, mount, directory, lease));
  DFS_VALUE(const bool has_user_quotas, any_user_has_quota(rows));
  return Allowance{kQueueRoomBytes, kQueueRoomFiles, lease.owners, !has_user_quotas,
                   std::move(pool)};
}

Result<std::vector<Ino>> exhausted_leases(VersionedRows& rows, MountId mount) {
  std::vector<Ino> exhausted;
  const TreeLeases* const leases = rows.leases();
  if (leases == nullptr) return exhausted;
  for (const TreeLease* lease : leases->of_mount(mount)) {
    for (const Blob& key : lease->quotas) {
      DFS_VALUE(const auto quota, rows.get<QuotaRow>(key.bytes));
      if (!quota || leases->leaves_room(key.bytes, *quota, mount, kOwnQueues)) continue;
      exhausted.push_back(lease->ino);
      break;
    }
  }
  return exhausted;
}

}  // namespace dfs
