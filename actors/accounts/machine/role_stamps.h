// What keeps the keys of a role ended. A role and a user each have a stamp, which changes whenever
// their keys end. A key carries both stamps, so it stays void when the former state comes back.
#pragma once

#include <map>
#include <string>

#include "actors/accounts/machine/commands.h"
#include "actors/replica/rows.h"

namespace dfs::lock {

using RoleDigests = std::map<std::string, std::string>;  // of the rules, by the name of the role

// The roles that the leader has from its flags or its file. The row has the same form. Answered by
// Noted.
struct KeepOwnRoles {
  RoleDigests roles;
  DFS_NUMBERED_MESSAGE(KeepOwnRoles, 1061, roles)
};
Result<Noted> keep_own_roles(PendingRows& rows, const KeepOwnRoles& command);
Result<RoleDigests> kept_own_roles(Rows& rows);

// 0: no key has ended so far.
Result<LogIndex> stamp_of_role(Rows& rows, const std::string& name);
Result<LogIndex> stamp_of_user(Rows& rows, uint32_t uid);

// Adds the stamps that follow from `changes`, which the log entry `index` makes in `accounts`.
Result<void> stamp_ended_roles(Table& accounts, LogIndex index, Batch& changes);

}  // namespace dfs::lock
