// Who sends the events of a target, and how far it has come (messages/doors/key_events.h): the row,
// the command and its operation.
#pragma once

#include "actors/replica/perform.h"
#include "messages/doors/key_events.h"

namespace dfs::lock {

// A target of events. Its name is in the key.
struct TargetRow {
  static constexpr bool kVersioned = false;
  uint64_t sender = 0;
  int64_t until_ms = 0;  // no other sender gets it before this time of the log
  EventPlace place;
  DFS_FIELDS(sender, until_ms, place)
};

// A HoldTarget without the key of its gateway. Answered by TargetHeld.
struct KeepTarget {
  TargetName target;
  uint64_t sender = 0;
  EventPlace place;
  bool releases = false;
  DFS_MESSAGE(KeepTarget, target, sender, place, releases)
};

Result<TargetHeld> keep_target(PendingRows& rows, const KeepTarget& command);
Result<bool> may_hold_target(Rows& rows, const KeepTarget& command, int64_t now_ms);

}  // namespace dfs::lock
