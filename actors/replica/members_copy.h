// A copy of the table's row of the members, in a file beside the log. A member whose table cannot
// be read learns from it whether others can give it a new table, and who may vote.
#pragma once

#include <optional>
#include <string>

#include "actors/disk.h"
#include "messages/raft.h"

namespace dfs {

struct MembersCopy {
  LogIndex index = 0;  // an entry that was applied; these are the members after it
  ChangeMembers members;
  DFS_FIELDS(index, members)
};

// All of these block: pool. `directory` is that of the log.

// An outdated copy must not stay. So after an error there is none, if the disk can remove a file.
Result<void> write_members_copy(Disk& disk, const std::string& directory, const MembersCopy& copy);
Result<void> remove_members_copy(Disk& disk, const std::string& directory);
// Nothing if there is none, or if it does not check out.
std::optional<MembersCopy> read_members_copy(Disk& disk, const std::string& directory);

}  // namespace dfs
