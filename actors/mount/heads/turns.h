// Keeps the queue of a write-back mount and its requests in order. No change enters the queue while
// a request is at the heads, so no answer is older than memory. Neither side starves: whoever waits
// to queue a change goes before the next request.
#pragma once

#include <memory>

#include "broker/task.h"

namespace dfs::mount {

class Turns {
 public:
  // Counts one flow for as long as it lives.
  class Turn {
   public:
    Turn(Turns& turns, size_t& count) : turns_(turns), count_(count) { ++count_; }
    ~Turn() {
      if (--count_ == 0) turns_.wake_soon();
    }
    Turn(const Turn&) = delete;
    Turn& operator=(const Turn&) = delete;

   private:
    Turns& turns_;
    size_t& count_;
  };

  explicit Turns(Bus& bus) : bus_(bus) {}
  ~Turns() { bus_.cancel(timer_); }

  // The caller goes on with asking() at once.
  Task<void> wait_to_ask() {
    while (queuing_ > 0) DFS_AWAIT(wait());
  }
  Turn asking() { return {*this, asking_}; }

  bool may_queue() const { return asking_ == 0; }
  Task<void> wait_to_queue() {
    const Turn turn(*this, queuing_);
    while (!may_queue()) DFS_AWAIT(wait());
  }

 private:
  Task<void> wait() {
    has_waiters_ = true;
    DFS_AWAIT(changed_.wait());
  }
  // A turn may end while its flow is destroyed. No other flow may run inside of that.
  void wake_soon() {
    if (!std::exchange(has_waiters_, false) || timer_ != 0) return;
    timer_ = bus_.after(Duration::zero(), [this] {
      timer_ = 0;
      changed_.notify();
    });
  }

  Bus& bus_;
  size_t asking_ = 0;
  size_t queuing_ = 0;
  bool has_waiters_ = false;
  Signal changed_;
  Bus::TimerId timer_ = 0;
};

}  // namespace dfs::mount
