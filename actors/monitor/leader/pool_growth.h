// The leader gives pools more groups when the cluster has outgrown them, and knows which groups are
// crowded (growth.md).
#pragma once

#include <functional>
#include <utility>

#include "actors/monitor/cluster/growth.h"
#include "actors/monitor/leader/leadership.h"

namespace dfs {

class PoolGrowth {
 public:
  // `on_excess` is called after each measurement that finds content to spread.
  PoolGrowth(const Leadership& head, std::function<void()> on_excess)
      : head_(head), on_excess_(std::move(on_excess)) {}

  // Doubles the groups of one pool, if one needs it. The caller repeats it.
  void look();
  // `may_move`: no repair is under way, and no administrator has stopped the rebalance.
  void measured(GroupBytes sizes, bool may_move);

  const Crowding& crowding() const { return crowding_; }
  // Content may move within its pool now.
  bool may_spread() const;

 private:
  const Leadership& head_;
  const std::function<void()> on_excess_;
  GroupBytes sizes_;
  Crowding crowding_;
  bool may_move_ = false;
  bool proposing_ = false;
};

}  // namespace dfs
