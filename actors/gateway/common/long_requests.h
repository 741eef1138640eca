// A request that has begun outlives the expiry of its ticket, but not the locking of its user. The
// heads are asked in the background, and only for requests that take long.
#pragma once

#include <memory>
#include <string>

#include "broker/task.h"

namespace dfs::gateway {

struct Session;

class LongRequests {
 public:
  static constexpr Duration kPeriod = std::chrono::seconds(1);

  // Without the key of the gateway, a request ends with its ticket.
  void use_key(std::string gateway_key) { gateway_key_ = std::move(gateway_key); }
  // Called once in each period for a session that has requests under way.
  void look_after(const std::shared_ptr<Session>& session);

 private:
  Task<void> prolong(std::shared_ptr<Session> session);

  std::string gateway_key_;
  TaskScope questions_;
};

}  // namespace dfs::gateway
