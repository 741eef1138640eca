// What the conditions of a policy learn of the connection, the asker and a listing.
#pragma once

#include "actors/gateway/s3/call.h"

namespace dfs::gateway::s3 {

Task<Result<Facts>> facts_of_request(const Call& call, std::string action);

}  // namespace dfs::gateway::s3
