// Why the groups of a node find no other node, and what an administrator can do about it.
#pragma once

#include <string>

#include "actors/monitor/cluster/class_view.h"

namespace dfs {

// What the pools lack to do without this node, such as a seventh host. Empty: they lack nothing.
std::string shortage_without(const ClusterView& cluster, const Members& members, NodeId node);

// `conflict` if the node may have the last good copy of a block that another node has lost.
Result<void> check_others_undamaged(const ClusterView& cluster, const Members& members,
                                    NodeId node);

// The next step for a node that cannot be removed, because groups count on it. `is_last`: no other
// node is known to have all blocks of some of them.
std::string advice_for_removal(const ClusterView& cluster, const Members& members,
                               const NodeView& node, bool is_last);

}  // namespace dfs
