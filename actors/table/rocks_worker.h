// A thread for the slow background work of a table, beside RocksDB's own threads.
#pragma once

#include <chrono>
#include <condition_variable>
#include <functional>
#include <mutex>
#include <thread>
#include <utility>

namespace dfs {

class RocksWorker {
 public:
  using Span = std::chrono::steady_clock::duration;

  ~RocksWorker() {
    ask_to_stop();
    if (thread_.joinable()) thread_.join();
  }

  void start(std::function<void()> work) { thread_ = std::thread(std::move(work)); }
  void wake() { raise(woken_); }
  void ask_to_stop() { raise(stops_); }

  // These are for the thread itself. They return false when it must end.
  bool rest(Span span) {
    std::unique_lock lock(mutex_);
    return !changed_.wait_for(lock, span, [this] { return stops_; });
  }
  bool goes_on() {
    const std::scoped_lock lock(mutex_);
    return !stops_;
  }
  // Rests until wake(), at most for `span`.
  bool await(Span span) {
    std::unique_lock lock(mutex_);
    changed_.wait_for(lock, span, [this] { return stops_ || woken_; });
    woken_ = false;
    return !stops_;
  }

 private:
  void raise(bool& flag) {
    const std::scoped_lock lock(mutex_);
    flag = true;
    changed_.notify_all();
  }

  std::mutex mutex_;
  std::condition_variable changed_;
  bool woken_ = false;
  bool stops_ = false;
  std::thread thread_;
};

}  // namespace dfs
