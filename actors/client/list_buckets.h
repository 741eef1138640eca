// Lists the directories that are buckets of S3.
#pragma once

#include <optional>

#include "actors/client/client.h"
#include "messages/doors/bucket_lists.h"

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

// One for each of `buckets`, which must outlive the flow. Older heads answer `unsupported`.
Task<Result<std::vector<BucketFacts>>> facts_of_buckets(Client& client, std::string root,
                                                        const std::vector<ListEntry>& buckets);
// The same, but it asks older heads for the publicity of each bucket.
Task<Result<std::vector<BucketFacts>>> facts_for_listing(Client& client, std::string root,
                                                         const std::vector<ListEntry>& buckets);

}  // namespace dfs
