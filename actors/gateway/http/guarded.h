// A value that all actors of a gateway use, one at a time.
#pragma once

#include <mutex>
#include <utility>

namespace dfs::gateway {

template <class Value>
class Guarded {
 public:
  // Keeps the other actors out. It must end before its flow waits, and before the next lock().
  template <class Seen>
  class Access {
   public:
    Access(std::mutex& mutex, Seen& value) : lock_(mutex), value_(value) {}
    Seen* operator->() const { return &value_; }
    Seen& operator*() const { return value_; }

   private:
    std::unique_lock<std::mutex> lock_;
    Seen& value_;
  };

  Guarded() = default;
  explicit Guarded(Value value) : value_(std::move(value)) {}

  Access<Value> lock() { return {mutex_, value_}; }
  Access<const Value> lock() const { return {mutex_, value_}; }

 private:
  mutable std::mutex mutex_;
  Value value_;
};

}  // namespace dfs::gateway
