#include "actors/monitor/cluster/numbers.h"

#include <algorithm>

namespace dfs {

namespace {

uint32_t first_of_incarnation(const VersionedRows& rows, const ClusterView& cluster) {
  if (rows.level() < kServersLevel) return 0;
  return static_cast<uint32_t>(cluster.incarnation()) * kNumbersPerIncarnation;
}

}  // namespace

GroupId next_group_number(const VersionedRows& rows, const ClusterView& cluster) {
  const std::vector<GroupView>& groups = cluster.map().groups;
  return std::max(groups.empty() ? 0 : groups.back().group + 1,
                  first_of_incarnation(rows, cluster));
}

// An older node would not find the code of a pool behind a gap. No block names its pool, so the
// next number is safe too.
Result<PoolId> next_pool_number(VersionedRows& rows, const ClusterView& cluster) {
  const std::vector<PoolView>& pools = cluster.map().pools;
  const PoolId next = pools.empty() ? 0 : pools.back().id + 1;
  for (const NodeView& node : cluster.map().nodes) {
    DFS_VALUE(const NodeRow row, rows.require<NodeRow>(keys::node(node.node)));
    if (row.feature_level < kPoolGapsLevel) return next;
  }
  return std::max(next, first_of_incarnation(rows, cluster));
}

}  // namespace dfs
