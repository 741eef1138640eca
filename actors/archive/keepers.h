// Which storage nodes keep the archive. Each leader makes the same choice from the same map.
#pragma once

#include <set>
#include <vector>

#include "messages/cluster.h"

namespace dfs::archive {

inline constexpr size_t kCopies = 3;

// The nodes with the lowest numbers, on different hosts if possible. A node that is down keeps its
// place until the cluster gives it up, unless all chosen nodes are down. Nodes that are `failing`
// or draining come last.
std::vector<NodeId> choose_keepers(const ClusterMap& map, const std::set<NodeId>& failing);

}  // namespace dfs::archive
