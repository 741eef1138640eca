// What pools and users use. Both flows need an administrator, and neither walks a tree.
#pragma once

#include <string>
#include <vector>

#include "actors/client/client.h"

namespace dfs {

struct PoolUsage {
  std::string pool;
  uint64_t content_bytes = 0;  // of one copy, with history and snapshots
  uint64_t disk_bytes = 0;     // with copies and parity
  uint64_t free_bytes = 0;     // content that still fits; pools on the same disks share it
  uint64_t saved_bytes = 0;    // without compression, `content_bytes` would be so much more
  DFS_FIELDS(pool, content_bytes, disk_bytes, free_bytes, saved_bytes)
};
struct UsageOfPools {
  std::vector<PoolUsage> pools;
  std::vector<NodeId> silent = {};  // the sums lack the blocks of these nodes
  DFS_FIELDS(pools, silent)
};
// Asks all nodes at once, and waits 3 s for them.
Task<Result<UsageOfPools>> usage_of_pools(Client& client);
// `held` has the digests of all nodes. It leaves `free_bytes` and `saved_bytes` out.
PoolUsage usage_in(const ClusterMap& map, const PoolView& pool, const std::vector<Digest>& held);

// Bytes are those of one copy.
struct UserUsage {
  uint32_t uid = 0;
  uint64_t home_bytes = 0;
  uint64_t buckets = 0;  // that the user owns
  uint64_t bucket_bytes = 0;
  DFS_FIELDS(uid, home_bytes, buckets, bucket_bytes)
};
struct UsageOfUsers {
  std::vector<UserUsage> users;  // empty while the heads still count
  DFS_FIELDS(users)
};
// For the page of users that follows the name `after`.
Task<Result<UsageOfUsers>> usage_of_users(Client& client, std::string after,
                                          std::string buckets_root);

}  // namespace dfs
