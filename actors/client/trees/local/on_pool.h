// Calls of the local file system may block, so the flows make them on the pool.
#pragma once

#include "broker/task.h"

namespace dfs::trees {

// The work goes on if the flow is cancelled, so it must own what it uses.
template <class T>
Task<Result<T>> on_pool(Bus& bus, std::function<Result<T>()> work) {
  const auto outcome = std::make_shared<std::optional<Result<T>>>();
  const std::function<void()> job = [outcome, work = std::move(work)] { outcome->emplace(work()); };
  while (true) {
    const Result<void> ran = DFS_AWAIT(run(bus, job));
    if (ran) co_return std::move(**outcome);
    if (ran.code() != Code::busy) co_return ran.error();
    DFS_AWAIT(sleep(bus, std::chrono::milliseconds(1)));
  }
}

}  // namespace dfs::trees
