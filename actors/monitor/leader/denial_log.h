// The leader writes denied requests into the log, at most one entry a second.
#pragma once

#include <vector>

#include "actors/monitor/leader/leadership.h"
#include "actors/monitor/rows/commands.h"

namespace dfs {

class DenialLog {
 public:
  explicit DenialLog(const Leadership& head) : head_(head), timer_(head.bus) {}

  // What the same person is denied again and again is one event, with a count.
  void add(Denial denial);
  void stop() { timer_.cancel(); }

 private:
  void write();

  const Leadership& head_;
  std::vector<Denial> denials_;  // to be logged
  uint64_t left_out_ = 0;
  JobTimer timer_;
};

}  // namespace dfs
