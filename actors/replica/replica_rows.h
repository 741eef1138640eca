// The rows that a replica keeps in the table of its state machine, beside the replies.
#pragma once

#include <string_view>

#include "messages/ids.h"
#include "messages/message.h"

namespace dfs {

// How far the table has come; written with the changes of each entry.
struct AppliedRow {
  LogIndex index = 0;
  uint64_t term = 0;
  int64_t time_ms = 0;
  uint64_t hash = 0;  // see Replica::state_hash()
  DFS_FIELDS(index, term, time_ms, hash)
};

inline constexpr std::string_view kAppliedKey("\0applied", 8);
// The ChangeMembers applied last.
inline constexpr std::string_view kMembersKey("\0members", 8);
// The last Milestone. Each one is also under this key with its index (milestones.h).
inline constexpr std::string_view kMilestoneKey("\0milestone", 10);
// Why the member has given this table up. The row goes with the table.
inline constexpr std::string_view kGivenUpKey("\0given-up", 9);

}  // namespace dfs
