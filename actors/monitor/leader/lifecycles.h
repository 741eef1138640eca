// The leader's passes over the buckets that have lifecycle rules.
#pragma once

#include "actors/monitor/buckets/expiry.h"
#include "actors/monitor/leader/leadership.h"

namespace dfs {

class Lifecycles {
 public:
  explicit Lifecycles(const Leadership& head) : head_(head), timer_(head.bus) {}

  void begin();
  void stop() { timer_.cancel(); }

 private:
  Duration period() const;
  void step();
  void go_on();

  const Leadership& head_;
  JobTimer timer_;
  ExpiryPass pass_;
  size_t proposed_ = 0;  // commands on their way into the log
};

}  // namespace dfs
