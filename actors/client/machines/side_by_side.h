// Runs flows at the same time, so that silent machines do not add up their deadlines.
#pragma once

#include <vector>

#include "broker/task.h"

namespace dfs {

namespace detail {

inline Task<void> count_down_after(Task<void> flow, size_t* running, Signal* ended) {
  co_await flow;
  --*running;
  ended->notify();
}

}  // namespace detail

// Returns when all have ended.
inline Task<void> run_side_by_side(Bus& bus, std::vector<Task<void>> flows, size_t at_once) {
  size_t running = 0;
  Signal ended;
  TaskScope scope;
  for (Task<void>& flow : flows) {
    while (running >= at_once) DFS_AWAIT(ended.wait());
    ++running;
    scope.spawn(detail::count_down_after(std::move(flow), &running, &ended));
  }
  while (running > 0) DFS_AWAIT(ended.wait());
  DFS_AWAIT(sleep(bus, Duration::zero()));  // off the stack of the last flow
}

}  // namespace dfs
