// Binds the user of a role to a uid when the cluster stores the role. So a rename keeps the role,
// and a later user with that name does not get it.
#pragma once

#include "actors/replica/rows.h"
#include "messages/cluster/stored_settings.h"

namespace dfs {

// Adds uid=NUMBER to each rule of sts-role in `changes`. `usage` if its user does not exist.
Result<void> bind_role_users(Rows& accounts, std::vector<SettingChange>& changes);

}  // namespace dfs
