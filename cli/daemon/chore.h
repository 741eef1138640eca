// Work of a server that may block: it runs once a second, on a thread of its own.
#pragma once

#include <condition_variable>
#include <functional>
#include <mutex>
#include <thread>

namespace dfs::cli {

class Chore {
 public:
  // `step` returns false when nothing is left to do. It looks at the token between long calls.
  explicit Chore(std::function<bool(const std::stop_token&)> step)
      : thread_([step = std::move(step)](const std::stop_token& stop) {
          std::mutex mutex;
          std::unique_lock lock(mutex);
          std::condition_variable_any pause;
          const auto is_stopped = [&] { return stop.stop_requested(); };
          while (!pause.wait_for(lock, stop, std::chrono::seconds(1), is_stopped) && step(stop)) {
          }
        }) {}

 private:
  std::jthread thread_;  // its end waits for the step under way
};

}  // namespace dfs::cli
