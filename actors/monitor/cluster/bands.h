// Placement and balance see a band as one group, whose members are those of its slots. These pure
// functions translate in both directions. A group with copies stays as it is.
#pragma once

#include <vector>

#include "actors/monitor/cluster/balance.h"
#include "actors/monitor/cluster/placement.h"

namespace dfs {

// `groups` has whole bands. Each becomes one group, with the number of its first slot.
std::vector<GroupView> join_bands(const std::vector<GroupView>& groups);
std::vector<BalanceGroup> join_bands(const std::vector<GroupView>& groups,
                                     std::vector<BalanceGroup> of_each);

// Turns new members of bands into new members of slots. A node that stays in its band keeps its
// slot. `groups` has all groups of the map.
std::vector<GroupMembers> split_bands(const std::vector<GroupView>& groups,
                                      std::vector<GroupMembers> changes);

// placement() for the pools that name this class of disks. `groups` has all groups of the map.
std::vector<GroupMembers> place_groups(const std::vector<PlacementNode>& nodes,
                                       const std::vector<GroupView>& groups,
                                       const std::vector<PoolView>& pools, PlacementOf which,
                                       const std::string& disk_class = {});

}  // namespace dfs
