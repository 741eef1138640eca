#include "actors/monitor/cluster/band_rows.h"

#include <algorithm>
#include <map>
#include <set>

#include "actors/monitor/cluster/holders.h"
#include "actors/monitor/rows/cluster_view.h"

namespace dfs {

namespace {

// A node without a label is its own host.
std::string host_name(NodeId node, const std::string& label) {
  return label.empty() ? "/" + std::to_string(node) : label;
}

using NewMembers = std::map<GroupId, std::vector<NodeId>>;

Result<bool> is_crowded(Rows& rows, GroupId first, const std::vector<GroupRow>& band,
                        const NewMembers& changes) {
  std::multiset<std::string> hosts;
  std::vector<std::string> new_hosts;
  for (const GroupRow& slot : band) {
    const auto change = changes.find(first + slot.slot);
    for (const NodeId member : change == changes.end() ? slot.members : change->second) {
      DFS_VALUE(const auto node, rows.get<NodeRow>(keys::node(member)));
      const std::string host = host_name(member, node ? node->host : "");
      hosts.insert(host);
      if (!includes(slot.members, member)) new_hosts.push_back(host);
    }
  }
  return std::ranges::any_of(new_hosts, [&](const auto& host) { return hosts.count(host) > 1; });
}

}  // namespace

Result<std::vector<GroupRow>> band_of(Rows& rows, GroupId id, const GroupRow& group) {
  DFS_VALUE(const PoolRow pool, pool_of(rows, group.pool));
  std::vector<GroupRow> band;
  for (uint32_t slot = 0; slot < pool.code.slots(); ++slot) {
    DFS_VALUE(GroupRow row, rows.require<GroupRow>(keys::group(id - group.slot + slot)));
    band.push_back(std::move(row));
  }
  return band;
}

Result<void> keep_slots_apart(Rows& rows, std::vector<GroupMembers>& changes) {
  NewMembers wanted;
  for (const GroupMembers& change : changes) wanted[change.group] = change.members;
  std::vector<GroupMembers> kept;
  for (GroupMembers& change : changes) {
    DFS_VALUE(const GroupRow group, rows.require<GroupRow>(keys::group(change.group)));
    DFS_VALUE(const std::vector<GroupRow> band, band_of(rows, change.group, group));
    if (band.size() > 1) {
      DFS_VALUE(const bool crowded, is_crowded(rows, change.group - group.slot, band, wanted));
      if (crowded || change.members.size() > 1) continue;
    }
    kept.push_back(std::move(change));
  }
  changes = std::move(kept);
  return {};
}

Result<bool> can_be_restored(Rows& rows, GroupId id, const GroupRow& group) {
  DFS_VALUE(const PoolRow pool, pool_of(rows, group.pool));
  if (!pool.code.is_set()) return false;
  DFS_VALUE(const std::vector<GroupRow> band, band_of(rows, id, group));
  std::set<uint32_t> usable;
  for (const GroupRow& slot : band) {
    for (const NodeId holder : holders(slot)) {
      DFS_VALUE(const auto node, rows.get<NodeRow>(keys::node(holder)));
      const bool is_up = node && node->state == NodeState::up;
      if (slot.slot != group.slot && is_up && is_complete(slot, holder)) usable.insert(slot.slot);
    }
  }
  return usable.size() >= pool.code.data;
}

Result<void> check_nodes_for(Rows& rows, ErasureCode code) {
  DFS_VALUE(const ClusterView cluster, ClusterView::load(rows));
  std::set<std::string> hosts;
  for (const NodeView& node : cluster.map().nodes) {
    DFS_VALUE(const NodeRow row, rows.require<NodeRow>(keys::node(node.node)));
    const std::string name = "storage/" + std::to_string(node.node);
    if (row.feature_level < kShardsLevel) {
      return Error{Code::conflict,
                   name + " is too old to keep shards; upgrade all storage nodes first",
                   {{"node", std::to_string(node.node)}}};
    }
    if (node.standing == NodeStanding::in) hosts.insert(host_name(node.node, node.host));
  }
  if (hosts.size() >= code.slots()) return {};
  return Error{
      Code::too_few_nodes,
      "the code " + code.text() + " needs storage nodes on " + std::to_string(code.slots()) +
          " hosts, one for each shard, and the cluster has " + std::to_string(hosts.size()) +
          "; add hosts, or choose a smaller code",
      {{"hosts", std::to_string(hosts.size())}, {"hosts_needed", std::to_string(code.slots())}}};
}

Result<void> check_level_of_node(Rows& rows, uint32_t feature_level) {
  if (feature_level >= kFramesLevel) return {};
  DFS_VALUE(const ClusterView cluster, ClusterView::load(rows));
  for (const PoolView& pool : cluster.map().pools) {
    DFS_VALUE(const PoolRow row, rows.require<PoolRow>(keys::pool(pool.name)));
    if (cluster.serves_frames() && (row.frames || row.had_frames)) {
      return Error{Code::unsupported,
                   "this node is too old for a cluster with compression or frames; upgrade it",
                   {{"pool", pool.name}}};
    }
    if (feature_level >= kPoolGapsLevel) continue;
    if (pool.id >= cluster.map().pools.size()) {
      return Error{Code::unsupported,
                   "this node is too old for the pools that were made since a restore; upgrade it",
                   {{"pool", pool.name}}};
    }
    if (feature_level >= kShardsLevel || !pool.code.is_set()) continue;
    return Error{Code::unsupported,
                 "this node is too old for a cluster with erasure-coded pools; upgrade it",
                 {{"pool", pool.name}}};
  }
  return {};
}

}  // namespace dfs
