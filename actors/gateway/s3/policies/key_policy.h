// The policy of an access key. It names no principal, and only narrows the rights of the user.
#pragma once

#include <string>

#include "messages/result.h"

namespace dfs::gateway::s3 {

// `invalid` with the reason, if a gateway could not apply `json` to a key. It may be empty.
Result<void> check_key_policy(const std::string& json);

}  // namespace dfs::gateway::s3
