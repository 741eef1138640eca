// What a cluster needs when it has outgrown its groups. Pure decisions, as in placement.h.
// growth.md has the reasons for the numbers.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "actors/monitor/cluster/balance.h"
#include "actors/monitor/cluster/settings.h"
#include "actors/monitor/rows/commands.h"
#include "messages/cluster.h"

namespace dfs {

// All pools together grow up to this. The other groups are left for new pools.
inline constexpr size_t kGrownGroupsMax = kBatchMax / 8 * 7;
// Each pool may grow up to this. Beyond it, a pool needs its share of the data.
inline constexpr size_t kGroupsOfAnyPool = 768;
// On a node, each block has a header and a tail.
inline constexpr uint64_t kBlockOverheadBytes = 8192;

// By group: the bytes that one holder has. A band has the number of its first slot.
using GroupBytes = std::map<GroupId, uint64_t>;

// The pool that needs more groups most, if one may have them.
std::optional<GrowPool> pool_to_grow(const ClusterMap& map, const GroupBytes& sizes,
                                     const GrowthSettings& settings);

// A group moves only as a whole. So a group with much of a node's share keeps the nodes unequal.
struct Crowding {
  GroupBytes full = {};     // groups that should get no more, and the bytes that each should have
  bool has_excess = false;  // one has so much more that its content should move
};
Crowding crowding_of(const ClusterMap& map, const GroupBytes& sizes,
                     const GrowthSettings& settings);

// For BalanceGoal::fineness.
double fineness_for(const std::vector<BalanceNode>& nodes, const std::vector<BalanceGroup>& groups,
                    const GrowthSettings& settings);

}  // namespace dfs
