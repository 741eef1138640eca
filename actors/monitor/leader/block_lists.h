// What all share who compare the objects of the table with the blocks of the nodes.
#pragma once

#include <functional>

#include "actors/monitor/cluster/members.h"
#include "broker/calls.h"
#include "broker/task.h"
#include "messages/blocks.h"
#include "messages/reclaim.h"

namespace dfs {

uint64_t blocks_on_nodes(const ObjectRow& object);
// Whether a live object has that block in that group. True if the table cannot be read.
bool is_needed_block(Table& table, const BlockName& block);
std::vector<NodeId> all_holders_of(const GroupView& slot);

// It is up and complete, and it has told of no damage.
bool is_good_holder(const ClusterView& cluster, const Members& members, const GroupView& slot,
                    NodeId holder);
// Whether the holders that count are enough to read the blocks of the band.
bool has_enough_holders(const ClusterView& cluster, const GroupView& band,
                        const std::function<bool(const GroupView& slot, NodeId)>& counts);

// The blocks that a node has of one group, from this one on. `unavailable` if the node is down.
Task<Result<ListBlocksReply>> list_blocks_from(Calls& calls, const ClusterView& cluster,
                                               NodeId node, BlockName first, uint32_t limit);

struct ObjectPage {
  std::vector<std::pair<ObjectId, ObjectRow>> objects;
  std::string next;  // key; empty: the table ends here
};
// The next objects that are neither small nor an index.
Result<ObjectPage> read_object_page(Table& table, const std::string& from);

}  // namespace dfs
