// Lists the directories that are buckets of S3.
#pragma once

#include <optional>

#include "actors/client/client.h"

namespace dfs {

struct BucketQuery {
  std::string root;
  std::string prefix = {};
  std::string after = {};
  size_t limit = kListEntriesMax;
  std::optional<uint32_t> owner = {};  // none: of all users
};
// A missing root has no buckets.
Task<Result<ListReply>> list_buckets(Client& client, BucketQuery query);
// As publicity_of() tells it; "unknown" if the heads do not describe the bucket to this user.
Task<Result<std::string>> ask_publicity(Client& client, std::string root, std::string bucket);

}  // namespace dfs
