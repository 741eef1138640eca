// Steps that the other actors of a gateway want to run on the thread of this one.
#pragma once

#include <functional>
#include <vector>

#include "actors/gateway/http/guarded.h"
#include "broker/watching.h"

namespace dfs::gateway {

// Each connection has at most a few steps under way. So the limit of connections bounds the queue.
class Mailbox {
 public:
  using Step = std::function<void()>;

  Mailbox();
  ~Mailbox();
  Mailbox(const Mailbox&) = delete;
  Mailbox& operator=(const Mailbox&) = delete;

  // Any thread may call it. Steps run in their order. Any thread may destroy what they capture.
  void post(Step step);

  // The owner calls these two. After close(), no step runs.
  void open(Watching& watching);
  void close();

 private:
  struct Queue {
    std::vector<Step> steps;
    bool closed = false;
  };

  void run_steps();

  const int bell_;  // readable while steps wait
  Guarded<Queue> queue_;
  Watching* watching_ = nullptr;
};

}  // namespace dfs::gateway
