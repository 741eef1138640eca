// What operations must know about the band of a group.
#pragma once

#include <vector>

#include "actors/monitor/rows/commands.h"
#include "actors/monitor/tree/versioned_rows.h"

namespace dfs {

// The rows of all slots, in order. A group with copies is a band of one slot.
Result<std::vector<GroupRow>> band_of(Rows& rows, GroupId id, const GroupRow& group);

// Drops the changes of each band in which a new member would share a host with another slot. The
// leader may have decided without knowing of an earlier entry.
Result<void> keep_slots_apart(Rows& rows, std::vector<GroupMembers>& changes);

// Whether enough other slots have a complete holder that is up, so that a repair can fill this one.
Result<bool> can_be_restored(Rows& rows, GroupId id, const GroupRow& group);

// Refuses a new pool whose code needs more hosts, or newer nodes, than the cluster has.
Result<void> check_nodes_for(Rows& rows, ErasureCode code);
// Refuses a node that is too old for the shards or the frames that a pool may have.
Result<void> check_level_of_node(Rows& rows, uint32_t feature_level);

}  // namespace dfs
