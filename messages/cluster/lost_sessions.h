// A lost timeline may have let users in whom the cluster has removed, or under the uids of others.
// So its rescue ends their tickets (actors/monitor/rescue.md).
#pragma once

#include <string>
#include <vector>

#include "messages/cluster/rescue.h"

namespace dfs {

struct LostSession {
  uint64_t session = 0;
  std::string user = {};
  int64_t began_ms = 0;
  int64_t issued_ms = 0;  // of its last ticket
  int64_t expires_ms = 0;
  DFS_FIELDS(session, user, began_ms, issued_ms, expires_ms)
};

// Ends the tickets of these sessions of a lost table, unless the cluster has the same session.
struct EndLostSessions {
  std::vector<LostSession> sessions = {};
  using Reply = RescueNoted;
  const char* invalid() const {
    return sessions.size() > kRescueBatchMax ? "more than 256 sessions" : nullptr;
  }
  DFS_NUMBERED_MESSAGE(EndLostSessions, 595, sessions)
};

}  // namespace dfs
