// Finds the objects that must leave crowded groups (growth.md). It only reads the table.
#pragma once

#include <utility>

#include "actors/monitor/cluster/growth.h"
#include "actors/monitor/moves/move_queue.h"

namespace dfs {

// It goes through all objects. Each group keeps the oldest ones, up to its goal.
class SpreadWalk {
 public:
  static constexpr size_t kPageRows = 1024;

  explicit SpreadWalk(GroupBytes goals) : goals_(std::move(goals)) {}

  bool has_ended() const { return has_ended_; }
  // Each object moves to the pool that it is in. The batch may be empty.
  Result<MoveBatch> next_batch(Rows& rows, const ClusterView& cluster);

 private:
  bool must_move(const ObjectRow& row);

  const GroupBytes goals_;
  GroupBytes kept_;
  ObjectId next_ = 0;
  bool has_ended_ = false;
};

}  // namespace dfs
