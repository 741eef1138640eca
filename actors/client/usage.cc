#include "actors/client/usage.h"

#include <algorithm>
#include <map>

#include "actors/client/ask.h"
#include "actors/client/capacity.h"
#include "actors/client/list_buckets.h"
#include "actors/client/trees/crew.h"
#include "messages/doors/tree_sizes.h"

namespace dfs {

namespace {

constexpr Duration kUsageToldWithin = std::chrono::seconds(3);

using UsageByUid = std::map<uint32_t, UserUsage>;

Task<void> gather_digests(Client& client, const ClusterMap& map, NodeView node,
                          std::vector<Digest>& held, std::vector<NodeId>& silent) {
  std::vector<GetDigests> requests;
  for (const GroupView& group : map.groups) {
    if (!group.holds(node.node)) continue;
    if (requests.empty() || requests.back().groups.size() == kBatchMax) requests.emplace_back();
    requests.back().groups.push_back(group.group);
  }
  for (const GetDigests& request : requests) {
    Result<DigestList> told = Error{Code::unavailable, "the node is down"};
    if (node.state == NodeState::up) {
      told = DFS_AWAIT(client.digests(node, request, kUsageToldWithin));
    }
    if (!told) {
      silent.push_back(node.node);
      co_return;
    }
    held.insert(held.end(), told->digests.begin(), told->digests.end());
  }
}

// A stale question takes no lease from a mount.
Task<Result<std::vector<TreeSize>>> sizes_of_trees(Client& client, std::vector<std::string> paths) {
  std::vector<TreeSize> sizes;
  GetTreeSizes request{{}, true, true};
  for (const std::string& path : paths) {
    request.paths.push_back(path);
    if (request.paths.size() < kSizedTreesMax && &path != &paths.back()) continue;
    DFS_AWAIT_VALUE(const TreeSizes told, ask_monitor(client, request));
    sizes.insert(sizes.end(), told.sizes.begin(), told.sizes.end());
    request.paths.clear();
  }
  sizes.resize(paths.size());
  co_return sizes;
}

Task<Result<void>> add_use_of_buckets(Client& client, BucketQuery query, UsageByUid& users) {
  for (bool more = true; more;) {
    DFS_AWAIT_VALUE(ListReply page, list_buckets(client, query));
    more = page.more;
    if (more) query.after = page.entries.back().name;
    std::erase_if(page.entries,
                  [&](const ListEntry& each) { return !users.contains(each.info.uid); });
    DFS_AWAIT_VALUE(const auto facts, facts_of_buckets(client, query.root, page.entries));
    for (size_t i = 0; i < facts.size(); ++i) {
      UserUsage& owner = users[page.entries[i].info.uid];
      ++owner.buckets;
      owner.bucket_bytes += facts[i].use.stored_bytes;
    }
  }
  co_return Result<void>();
}

}  // namespace

// A member that is being filled has less than the others, so the fullest one counts.
PoolUsage usage_in(const ClusterMap& map, const PoolView& pool, const std::vector<Digest>& held) {
  PoolUsage usage{pool.name};
  std::map<GroupId, uint64_t> bands;
  for (const Digest& digest : held) {
    const GroupView* const group = find_group(map.groups, digest.group);
    if (group == nullptr || group->pool != pool.id) continue;
    usage.disk_bytes += digest.bytes;
    uint64_t& fullest = bands[group->band()];
    fullest = std::max(fullest, digest.bytes);
  }
  for (const auto& [band, bytes] : bands) {
    usage.content_bytes += bytes * pool.redundancy().nodes_to_read();
  }
  return usage;
}

Task<Result<UsageOfPools>> usage_of_pools(Client& client) {
  DFS_AWAIT_VALUE(const ClusterStatus status, client.status());
  DFS_AWAIT_VALUE(const ClusterMap map, client.map());
  UsageOfPools all;
  std::vector<Digest> held;
  trees::Crew crew(client.bus());
  for (const NodeView& node : map.nodes) {
    crew.start(gather_digests(client, map, node, held, all.silent));
  }
  DFS_AWAIT(crew.join());
  std::ranges::sort(all.silent);
  for (const PoolView& pool : map.pools) {
    all.pools.push_back(usage_in(map, pool, held));
    all.pools.back().free_bytes = free_space_of(status, pool).content_bytes;
    all.pools.back().saved_bytes = status.savings_of(pool.name).saved_bytes;
  }
  co_return all;
}

Task<Result<UsageOfUsers>> usage_of_users(Client& client, std::string after,
                                          std::string buckets_root) {
  const ListUsers request{std::move(after)};
  DFS_AWAIT_VALUE(const UserList page, client.users(request));
  std::vector<std::string> paths(1, "/");  // its sum is known when all are
  for (const UserView& user : page.users) paths.push_back(home_of(user.user));
  DFS_AWAIT_VALUE(const auto sizes, sizes_of_trees(client, std::move(paths)));
  UsageOfUsers all;
  if (!sizes.front().known) co_return all;
  UsageByUid users;
  for (size_t i = 0; i < page.users.size(); ++i) {
    users[page.users[i].uid] = {page.users[i].uid, sizes[i + 1].bytes};
  }
  const BucketQuery query{std::move(buckets_root)};
  DFS_AWAIT_OK(add_use_of_buckets(client, query, users));
  for (const auto& [uid, usage] : users) all.users.push_back(usage);
  co_return all;
}

}  // namespace dfs
