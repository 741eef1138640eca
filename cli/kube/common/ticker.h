// Repeats a step on a thread of its own, until the object ends.
#pragma once

#include <condition_variable>
#include <functional>
#include <mutex>
#include <thread>

#include "broker/bus.h"

namespace dfs::kube {

inline std::jthread every(Duration pause, std::function<void()> step) {
  return std::jthread([pause, step = std::move(step)](const std::stop_token& stop) {
    std::mutex unused;
    std::unique_lock lock(unused);
    std::condition_variable_any stopped;
    do {
      step();
    } while (!stopped.wait_for(lock, stop, pause, [&] { return stop.stop_requested(); }));
  });
}

}  // namespace dfs::kube
