// How much a pool can take now, by the last heartbeats. A node that has not told has room.
#pragma once

#include <string>

#include "actors/monitor/cluster/class_view.h"

namespace dfs {

std::string amount(uint64_t bytes);  // "1.5 GiB"

class PoolRoom {
 public:
  // `frees`: the work frees more space than it takes, so it may use the room for repairs.
  PoolRoom(const ClusterView& cluster, const Members& members, const PoolView& pool, bool frees)
      : cluster_(cluster), pool_(pool), disks_(cluster, members, pool.disk_class), frees_(frees) {}

  // Whether the node takes its copy or shard of such a block.
  bool takes(NodeId node, uint64_t block_bytes) const;
  // The largest block that some group takes with so many copies. `too_few_nodes` if none is up.
  Result<uint64_t> largest_block(uint32_t copies) const;
  // Whether all copies or shards of so much content fit. `too_few_nodes` or `no_space`.
  Result<void> check_fits(uint64_t bytes) const;
  bool has_full_node() const;

 private:
  bool serves(const NodeView& node) const;
  uint64_t room_of(NodeId node) const;

  const ClusterView& cluster_;
  const PoolView& pool_;
  const ClassView disks_;
  const bool frees_;
};

// Whether content takes less space on the same disks after such a move.
bool move_frees_space(const PoolView& from, const PoolView& to);

}  // namespace dfs
