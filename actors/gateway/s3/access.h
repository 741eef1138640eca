// Applies policies and access lists. They can refuse a request, or lend it the rights of the owner
// of the bucket. In each case, the heads then judge it by the rights of the files.
#pragma once

#include "actors/gateway/s3/call.h"
#include "actors/gateway/s3/policies/intent.h"

namespace dfs::gateway::s3 {

// If not, the rights of the files alone decide.
bool has_rules_for(const Call& call);
// `action` is that of a policy without "s3:", as for the latest version. It sets `call.lent`. A
// flow calls it again when it has learned more of its intent.
Task<Result<void>> authorize(Call& call, std::string action, Intent intent = {});
// The same for a part of an upload, or for its end. They give an object what the upload has got.
Task<Result<void>> authorize_upload(Call& call, std::string source = {});
// The same asker, for another key. It needs authorize() before it may be used.
Task<Result<Call>> call_for(const Call& call, KeyName name);
// Checks x-amz-expected-bucket-owner, or another header of that kind.
Result<void> check_expected_owner(const Call& call, const char* header);

}  // namespace dfs::gateway::s3
