#include "actors/gateway/s3/policies/key_policy.h"

#include "actors/gateway/s3/policies/policy.h"
#include "messages/doors/access_keys.h"

namespace dfs::gateway::s3 {

Result<void> check_key_policy(const std::string& json) {
  if (json.empty()) return {};
  if (json.size() > kKeyPolicyBytesMax) return malformed_policy("it has more than 6144 bytes");
  DFS_CHECK(Policy::parse(json, ""));
  return {};
}

}  // namespace dfs::gateway::s3
