// Lets the other work of the actor run after a bounded number of steps.
#pragma once

#include "broker/bus.h"
#include "broker/task.h"

namespace dfs {

class CensusPace {
 public:
  static constexpr size_t kStepsAtOnce = 512;

  explicit CensusPace(Bus& bus) : bus_(bus) {}

  Task<void> spend(size_t steps = 1) {
    steps_ += steps;
    if (steps_ < kStepsAtOnce) co_return;
    steps_ = 0;
    DFS_AWAIT(sleep(bus_, std::chrono::milliseconds(1)));
  }

 private:
  Bus& bus_;
  size_t steps_ = 0;
};

}  // namespace dfs
