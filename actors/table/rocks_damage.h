// What is known about damage in the files of a RocksDB. Any thread may use it.
#pragma once

#include <atomic>
#include <mutex>
#include <optional>
#include <string>

#include "messages/result.h"

namespace dfs {

class RocksDamage {
 public:
  // The first finding stays.
  void note(Error why) {
    const std::scoped_lock lock(mutex_);
    if (!first_) first_ = std::move(why);
    any_ = true;
  }
  std::optional<Error> first() const {
    if (!any_) return std::nullopt;
    const std::scoped_lock lock(mutex_);
    return first_;
  }
  void clear() {
    const std::scoped_lock lock(mutex_);
    first_.reset();
    any_ = false;
  }

 private:
  mutable std::mutex mutex_;
  std::optional<Error> first_;
  std::atomic<bool> any_ = false;
};

}  // namespace dfs
