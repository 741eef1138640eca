// The numbers of new groups and pools. The nodes may have blocks under numbers that restored heads
// have forgotten. So each incarnation has a range of its own.
#pragma once

#include "actors/monitor/rows/cluster_view.h"
#include "actors/monitor/tree/versioned_rows.h"

namespace dfs {

// `cluster` has the rows as they were before this command. All higher numbers are free too.
GroupId next_group_number(const VersionedRows& rows, const ClusterView& cluster);
Result<PoolId> next_pool_number(VersionedRows& rows, const ClusterView& cluster);

}  // namespace dfs
