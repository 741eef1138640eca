// Reads the audit: who logged in, was refused, and changed who may do what.
#pragma once

#include <string>
#include <vector>

#include "actors/client/client.h"

namespace dfs {

struct AuditFilter {
  int64_t since_ms = 0;  // both ends belong to it
  int64_t until_ms = INT64_MAX;
  std::string user = {};    // what this user did, or what was done to them; empty: all
  size_t limit = SIZE_MAX;  // only the newest; all events of one millisecond stay together
};

struct AuditEvents {
  std::vector<Event> events;  // the oldest first
  bool more = false;          // the limit has left older ones out
};

// For an administrator. It joins the events of the accounts with some of the monitor.
Task<Result<AuditEvents>> read_audit(Client& client, AuditFilter filter);

}  // namespace dfs
