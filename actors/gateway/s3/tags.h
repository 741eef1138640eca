// The tags of a bucket are an extended attribute of its directory.
#pragma once

#include "actors/gateway/s3/call.h"

namespace dfs::gateway::s3 {

inline constexpr size_t kBucketTagsMax = 50;

// As tags_text() writes them; empty if the bucket has none.
Task<Result<std::string>> tags_of_bucket(const Call& call);
Task<Result<void>> set_tags_of_bucket(const Call& call, std::string tags);

}  // namespace dfs::gateway::s3
