// Flows that run beside the flow that owns them.
#pragma once

#include "broker/task.h"

namespace dfs::trees {

// Declare it after all that its flows use: its destructor ends those that still run.
class Crew {
 public:
  explicit Crew(Bus& bus) : bus_(bus) {}

  void start(Task<void> task) {
    ++running_;
    scope_.spawn(run(std::move(task)));
  }
  size_t running() const { return running_; }
  // Waits for the end of any flow. Call join() before the crew ends.
  Task<void> await_one() { DFS_AWAIT(ended_.wait()); }

  Task<void> join() {
    while (running_ > 0) DFS_AWAIT(ended_.wait());
    // The last flow has woken this one and is still on the stack. The owner must not free it yet.
    if (scope_.size() > 0) DFS_AWAIT(sleep(bus_, Duration::zero()));
  }

 private:
  Task<void> run(Task<void> task) {
    co_await task;
    --running_;
    ended_.notify();
  }

  Bus& bus_;
  size_t running_ = 0;
  Signal ended_;
  TaskScope scope_;
};

}  // namespace dfs::trees
