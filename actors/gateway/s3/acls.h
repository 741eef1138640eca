// The access lists that new objects and buckets get from the headers of their request.
#pragma once

#include "actors/gateway/s3/call.h"
#include "actors/gateway/s3/policies/intent.h"

namespace dfs::gateway::s3 {

// Adds the list to the metadata of a new object.
Task<Result<void>> add_grants(const Call& call, WantedAcl acl, Metadata& metadata);
// The documents of a new bucket: its list, and its ownership controls.
Task<Result<BucketDocuments>> first_documents(const Call& call, std::optional<WantedAcl> acl);
Result<void> check_ownership(const std::string& name);

}  // namespace dfs::gateway::s3
