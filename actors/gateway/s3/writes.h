// Stores a body as an object or a part.
#pragma once

#include "actors/gateway/s3/call.h"
#include "actors/gateway/s3/policies/intent.h"

namespace dfs::gateway::s3 {

// Has the intent judged. Returns the put that does just that, without its content.
Task<Result<PutKey>> admit_put(Call& call, Intent intent);
// Adds the content and its sums to `put`, and sends that.
Reply store_body(const Call& call, std::shared_ptr<Body> body, PutKey put);

}  // namespace dfs::gateway::s3
