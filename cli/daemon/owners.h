// A daemon starts only as the user who owns its data. Root would leave files that this user cannot
// open, and a node would take such files for a broken disk.
#pragma once

#include <string>
#include <vector>

#include "messages/result.h"

namespace dfs::cli {

// Both change nothing. They fail with `invalid`, and name the owner and the remedy. A directory
// whose disk is missing or fails is no error here.
Result<void> check_owners(const std::vector<std::string>& directories);
Result<void> check_owners_of_server(const std::vector<std::string>& directories);

}  // namespace dfs::cli
