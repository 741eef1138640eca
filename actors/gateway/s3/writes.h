// Stores a body as an object or a part.
#pragma once

#include "actors/gateway/s3/call.h"
#include "actors/gateway/s3/policies/intent.h"

namespace dfs::gateway::s3 {

// Has the intent judged. Returns the put that does just that, without its content.
Task<Result<PutKey>> admit_put(Call& call, Intent intent);
// Whether the pool of the key encrypts by itself. Else the server key must, and the heads may lack
// one: that is an error.
Task<Result<bool>> pool_encrypts(const Call& call);
// Adds the content and its sums to `put`, and sends that.
Reply store_body(const Call& call, std::shared_ptr<Body> body, PutKey put);

}  // namespace dfs::gateway::s3
