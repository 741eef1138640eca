// How many small files of one command are under way at once.
//
// Heads and nodes write what arrives together with one sync, so more files at once cost less each.
// On a slow line or disk they would only wait for each other. So the window grows with each quick
// file and shrinks with each slow one.
#pragma once

#include <algorithm>
#include <condition_variable>
#include <mutex>

#include "broker/bus.h"

namespace dfs::cli {

// Any thread may call any method.
class FileWindow {
 public:
  static constexpr Duration kSlowFile = std::chrono::seconds(1);

  FileWindow(size_t least, size_t most) : least_(least), most_(most), size_(least) {}

  // Waits for a free place.
  void enter() {
    std::unique_lock lock(mutex_);
    freed_.wait(lock, [this] { return taken_ < size_; });
    ++taken_;
  }

  void leave(Duration took) {
    {
      const std::scoped_lock lock(mutex_);
      --taken_;
      size_ = std::clamp(took < kSlowFile ? size_ + 1 : size_ - 1, least_, most_);
    }
    freed_.notify_one();
  }

  size_t size() const {
    const std::scoped_lock lock(mutex_);
    return size_;
  }

 private:
  const size_t least_;
  const size_t most_;
  mutable std::mutex mutex_;  // guards what follows
  std::condition_variable freed_;
  size_t size_;
  size_t taken_ = 0;
};

}  // namespace dfs::cli
