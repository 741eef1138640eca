// Work that the leader does in batches, again and again. Each batch is a command of the log.
#pragma once

#include <functional>
#include <string>

#include "actors/monitor/leader/leadership.h"

namespace dfs {

// Whether the table has a row in that range, or of that kind. False if it cannot be read.
bool any_row(Table& table, const std::string& from, const std::string& until);
bool any_row(Table& table, char kind);

class Sweep {
 public:
  // Between two batches, so that clients' requests come first.
  static constexpr Duration kPause = std::chrono::milliseconds(10);

  // `look` finds out whether there is work, and proposes a batch.
  Sweep(const Leadership& head, std::function<void()> look)
      : head_(head), look_(std::move(look)), timer_(head.bus) {}

  // A batch may outlast the period, so `look` calls this before it asks running().
  void look_after(Duration period) { timer_.set(period, look_); }
  bool running() const { return running_; }  // a batch is on its way into the log
  // One batch. The next look comes soon if there is more to do.
  template <Message M>
  void propose(const M& command) {
    running_ = true;
    head_.service.propose(command, [this, limit = command.limit](const Result<Outcome>& outcome) {
      finish(M::kName, limit, outcome);
    });
  }
  void stop() { timer_.cancel(); }

 private:
  void finish(const char* name, uint64_t limit, const Result<Outcome>& outcome);

  const Leadership& head_;
  const std::function<void()> look_;
  JobTimer timer_;
  bool running_ = false;
};

}  // namespace dfs
