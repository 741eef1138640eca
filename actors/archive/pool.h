// Blocking work with a result, for the flows of the archive.
#pragma once

#include <memory>
#include <optional>

#include "broker/task.h"

namespace dfs::archive {

// `work` returns a Result. It may outlive the flow, so it must own what it uses.
template <class Work, class Outcome = std::invoke_result_t<Work&>>
Task<Outcome> on_pool(Bus& bus, Work work) {
  const auto outcome = std::make_shared<std::optional<Outcome>>();
  const std::function<void()> job = [outcome, work = std::move(work)]() mutable {
    outcome->emplace(work());
  };
  while (true) {
    const Result<void> ran = DFS_AWAIT(run(bus, job));
    if (ran) co_return std::move(**outcome);
    DFS_AWAIT(sleep(bus, std::chrono::milliseconds(5)));  // the pool is full
  }
}

}  // namespace dfs::archive
