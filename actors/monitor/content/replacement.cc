#include "actors/monitor/content/replacement.h"

#include <algorithm>

#include "actors/monitor/cluster/holders.h"

namespace dfs {

namespace {

uint32_t all_copies(uint32_t replicas, ErasureCode code, Replacement kind, size_t nodes,
                    size_t heads) {
  if (kind == Replacement::move || code.is_set()) return replicas;
  return static_cast<uint32_t>(std::min<size_t>(replicas, std::max(nodes, heads)));
}

}  // namespace

uint32_t copies_to_replace(const ClusterView& cluster, const PoolView& pool, Replacement kind) {
  const size_t nodes = cluster.map().nodes.size();
  return std::max(pool.min_copies,
                  all_copies(pool.replicas, pool.code, kind, nodes, cluster.voters()));
}

Result<CommitFile> with_all_copies(VersionedRows& rows, CommitFile upload, Replacement kind) {
  if (rows.level() < kServersLevel || upload.layout.invalid() != nullptr) return upload;
  DFS_VALUE(const auto group, rows.get<GroupRow>(keys::group(upload.layout.group_of(0))));
  if (!group) return upload;  // the commit says that
  DFS_VALUE(const PoolRow pool, pool_of(rows, group->pool));
  DFS_VALUE(const auto nodes, rows.first_keys(std::string(1, keys::kNode), kReplicasMax));
  DFS_VALUE(const HeadsRow heads, rows.require<HeadsRow>(keys::heads()));
  upload.copies = all_copies(pool.replicas, pool.code, kind, nodes.size(), heads.voters);
  return upload;
}

}  // namespace dfs
