// Groups by their names.
#pragma once

#include <string>
#include <vector>

#include "actors/client/client.h"
#include "messages/teams/groups.h"

namespace dfs {

// The numbers of these groups. A number stands for itself, and the name of a user for the user's
// private group. Error: `not_found`.
Task<Result<std::vector<uint32_t>>> group_numbers(Client& client, std::vector<std::string> names);

// All groups that the asker may see, each with its first members.
Task<Result<std::vector<UserGroup>>> all_groups(Client& client);
// One group with all its members.
Task<Result<UserGroup>> whole_group(Client& client, std::string name);

}  // namespace dfs
