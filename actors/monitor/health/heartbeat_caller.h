// Calls an address while all is well. A service outside raises its alarm when the calls end.
#pragma once

#include "actors/monitor/health/health_news.h"

namespace dfs {

class HeartbeatCaller {
 public:
  static constexpr Duration kPeriod = std::chrono::minutes(1);

  explicit HeartbeatCaller(const Leadership& head) : head_(head) {}

  // `status` is null while this head does not lead.
  void tick(const ClusterStatus* status, Duration step);
  void stop() { scope_.clear(); }
  const std::string& failure() const { return failure_; }  // of the last call

 private:
  Task<void> call();

  const Leadership& head_;
  Duration led_ = {};
  Duration due_ = {};  // as `led_`
  std::string failure_;
  TaskScope scope_;  // last: its flow uses all of the above
};

}  // namespace dfs
