// The command for an EndLostSessions.
#pragma once

#include "actors/replica/rows.h"
#include "messages/cluster/lost_sessions.h"

namespace dfs::lock {

struct RevokeLostSessions {
  std::vector<LostSession> sessions = {};
  DFS_NUMBERED_MESSAGE(RevokeLostSessions, 1148, sessions)
};

Result<RescueNoted> revoke_lost_sessions(PendingRows& rows, const RevokeLostSessions& command);

}  // namespace dfs::lock
