// What the monitor tells the lock actor and its accounts.
#pragma once

#include <functional>
#include <string>

#include "messages/doors/bucket_rules.h"
#include "messages/doors/key_events.h"
#include "messages/result.h"

namespace dfs {

struct MonitorFacts {
  std::function<bool()> needs_ticket;  // whether everybody has to log in
  // Whether the cluster is new. The users of an older one come from its earlier lock actors.
  std::function<bool()> is_new;
  std::function<std::string()> cluster;                                 // its id
  std::function<Result<OpenedBucket>(const std::string& path)> bucket;  // without a ticket
  std::function<Result<KeyEventPage>(const ReadTargetEvents&)> target_events;
  std::function<bool(const std::string& key)> is_server_gateway = {};  // by its s3-ticket
  // Called before a log-in makes a user. It makes /home, or says why the cluster takes no changes.
  std::function<Result<void>()> prepare_user;
  std::function<bool()> is_recovering = {};  // then the users stay as they are
  // `login_needed` if the path of a narrow session has changed hands.
  std::function<Result<void>(uint64_t session, const std::string& below)> check_anchor =
      [](uint64_t, const std::string&) { return Result<void>(); };
};

}  // namespace dfs
