#include "actors/volumes/departure.h"

#include <algorithm>
#include <set>

#include "actors/client/maintenance.h"
#include "messages/cluster/servers.h"

namespace dfs::volumes {

namespace {

// A heartbeat counts all that is on the node's disks. So it serves only if the node does not
// answer.
Task<uint64_t> bytes_of_blocks(Client& client, const NodeStatus& node) {
  const Result<NodeDisks> list = DFS_AWAIT(change_disk(client, node.view.node, {}));
  if (!list) co_return node.heartbeat.used_bytes;
  uint64_t bytes = 0;
  for (const NodeDisk& disk : list->disks) bytes += disk.block_bytes;
  co_return bytes;
}

}  // namespace

Result<void> check_rest(const ClusterStatus& status, const std::vector<NodeId>& leaving,
                        uint64_t moving_bytes) {
  std::set<std::string> machines;
  uint64_t room = 0;
  for (const NodeStatus& node : status.nodes) {
    const bool stays = !std::ranges::contains(leaving, node.view.node);
    if (!stays || node.view.state != NodeState::up || node.view.standing != NodeStanding::in)
      continue;
    machines.insert(node.view.host);
    const uint64_t most = node.view.total_bytes / 100 * kDiskWarnPercent;
    room += most - std::min(most, node.heartbeat.used_bytes);
  }
  const std::string rest =
      "only " + std::to_string(machines.size()) + " running servers would stay";
  if (machines.size() < kGrownHeads) {
    return {Code::too_few_nodes, rest + ", and a cluster needs 3; start the others first"};
  }
  for (const PoolView& pool : status.pools) {
    const size_t needed = std::max<size_t>(pool.replicas, pool.code.slots());
    if (pool.retired || needed <= machines.size()) continue;
    return {Code::too_few_nodes, rest + ", and the pool " + pool.name + " needs " +
                                     std::to_string(needed) + "; retire that pool first"};
  }
  if (moving_bytes <= room) return {};
  return {Code::no_space, rest + ", and they would be more than " +
                              std::to_string(kDiskWarnPercent) +
                              " % full; remove files, or keep more servers"};
}

Task<Result<void>> retire_nodes(Client& client, std::function<bool(const NodeView&)> leaves,
                                Duration wait) {
  const Instant end = client.bus().now() + wait;
  // A further node may join during a drain.
  while (true) {
    DFS_AWAIT_VALUE(const ClusterStatus status, client.status());
    std::vector<NodeId> leaving;
    uint64_t moving_bytes = 0;
    for (const NodeStatus& node : status.nodes) {
      if (!leaves(node.view)) continue;
      leaving.push_back(node.view.node);
      moving_bytes += DFS_AWAIT(bytes_of_blocks(client, node));
    }
    if (leaving.empty()) co_return Result<void>();
    DFS_CO_CHECK(check_rest(status, leaving, moving_bytes));
    // They drain together, so that each block moves only once.
    for (const NodeId node : leaving) DFS_AWAIT_OK(client.change_node(node, NodeAction::drain));
    for (const NodeId node : leaving) {
      DFS_AWAIT_OK(remove_drained_node(client, node, end - client.bus().now()));
    }
  }
}

}  // namespace dfs::volumes
