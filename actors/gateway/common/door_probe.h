// Tries now and then whether the open ports of this gateway answer.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "actors/gateway/http/http_knock.h"
#include "broker/task.h"

namespace dfs::gateway {

class DoorProbe {
 public:
  static constexpr Duration kAgainAfter = std::chrono::seconds(5);  // a failure
  using Doors = std::function<std::vector<OwnDoor>()>;
  using Knock = std::function<Result<void>(const OwnDoor&)>;  // the pool calls it

  // With a period of 0, it does nothing.
  DoorProbe(Bus& bus, Duration period, Doors doors, Knock knock = knock_at);

  void stop() { scope_.clear(); }
  // Why the last two rounds have failed, or empty.
  const std::string& failure() const { return failure_; }

 private:
  Task<void> keep_probing(Duration period);

  Bus& bus_;
  const Doors doors_;
  const Knock knock_;
  std::string failure_;
  TaskScope scope_;  // last: its flow uses all of the above
};

}  // namespace dfs::gateway
