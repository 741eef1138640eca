#include "actors/gateway/s3/at_once.h"

#include <algorithm>

#include "actors/client/trees/crew.h"

namespace dfs::gateway::s3 {

namespace {

constexpr size_t kStepsAtOnce = 32;

struct StepQueue {
  size_t count;
  NumberedStep step;
  size_t next = 0;
  Result<void> outcome = {};
};

Task<void> work_on_steps(StepQueue& queue) {
  while (queue.outcome && queue.next < queue.count) {
    const Result<void> done = DFS_AWAIT(queue.step(queue.next++));
    if (!done) queue.outcome = done;
  }
}

}  // namespace

Task<Result<void>> each_at_once(Bus& bus, size_t count, NumberedStep step) {
  StepQueue queue{count, std::move(step)};
  trees::Crew crew(bus);
  for (size_t i = 0; i < std::min(count, kStepsAtOnce); ++i) crew.start(work_on_steps(queue));
  DFS_AWAIT(crew.join());
  co_return queue.outcome;
}

}  // namespace dfs::gateway::s3
