// Stores a body as an object or a part.
#pragma once

#include "actors/gateway/s3/call.h"

namespace dfs::gateway::s3 {

// Adds the content and its sums to `put`, and sends that.
Reply store_body(const Call& call, std::shared_ptr<Body> body, PutKey put);

}  // namespace dfs::gateway::s3
