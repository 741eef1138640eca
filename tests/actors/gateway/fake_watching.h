// The poll loop of an actor, turned by a test.
#pragma once

#include <poll.h>

#include <map>

#include "broker/watching.h"

namespace dfs::gateway {

class FakeWatching : public Watching {
 public:
  void watch(int descriptor, std::function<void()> ready) override {
    watched_[descriptor] = std::move(ready);
  }
  void unwatch(int descriptor) override { watched_.erase(descriptor); }

  // Serves the descriptors until none is readable. It waits so long for the first one.
  void serve(int wait_ms = 0) {
    while (serve_one(wait_ms)) wait_ms = 0;
  }

 private:
  bool serve_one(int wait_ms) {
    for (const auto& [descriptor, ready] : watched_) {
      pollfd item{descriptor, POLLIN, 0};
      if (poll(&item, 1, wait_ms) != 1) continue;
      const std::function<void()> call = ready;  // it may end its own watch
      call();
      return true;
    }
    return false;
  }

  std::map<int, std::function<void()>> watched_;
};

}  // namespace dfs::gateway
