// Sends a few random bytes into each open port of this gateway now and then, as a client would. The
// gateway passes them to the node of its server, and answers with what the disk gave back.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "actors/gateway/http/http.h"
#include "actors/gateway/http/http_knock.h"
#include "broker/calls.h"
#include "messages/cluster/probes.h"

namespace dfs::gateway {

class DoorProbe {
 public:
  static constexpr Duration kAgainAfter = std::chrono::seconds(5);  // a failure
  static constexpr Duration kNodeAnswers = std::chrono::seconds(4);
  using Doors = std::function<std::vector<OwnDoor>()>;
  using Target = std::function<ProbeTarget()>;
  using Knock = std::function<decltype(knock_at)>;  // the pool calls it

  // With a period of 0, it does nothing.
  DoorProbe(Bus& bus, Calls& calls, Duration period, Doors doors, Target target,
            Knock knock = knock_at);

  // Whether the request is of the round that runs now.
  bool has_sent(const HttpRequest& request) const;
  Task<HttpResponse> answer(std::shared_ptr<HttpRequest> request);

  void stop() { scope_.clear(); }
  // Why the last two rounds have failed, or empty.
  const std::string& failure() const { return failure_; }

 private:
  Task<void> keep_probing(Duration period);

  Bus& bus_;
  Calls& calls_;
  const Doors doors_;
  const Target target_;
  const Knock knock_;
  std::string token_;  // of the round that runs
  std::string failure_;
  TaskScope scope_;  // last: its flow uses all of the above
};

}  // namespace dfs::gateway
