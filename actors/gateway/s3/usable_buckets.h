// The buckets that a caller can use: own ones, and those that rights, a policy or an ACL share.
#pragma once

#include "actors/client/list_buckets.h"
#include "actors/gateway/s3/call.h"

namespace dfs::gateway::s3 {

Task<Result<ListReply>> usable_buckets(const Call& call, BucketQuery query);

}  // namespace dfs::gateway::s3
