#include "actors/monitor/cluster/shortage.h"

#include <algorithm>
#include <set>

namespace dfs {

namespace {

std::string name_of_node(NodeId node) {
  return "storage/" + std::to_string(node);
}

bool has_blocks_on(const ClusterView& cluster, const PoolView& pool, NodeId node) {
  return std::ranges::any_of(cluster.map().groups, [&](const GroupView& group) {
    return group.pool == pool.id && group.used && group.holds(node);
  });
}

// Copies need a node each, and shards a host each.
std::string place_of(const PoolView& pool, const NodeView& node) {
  return pool.code.is_set() && !node.host.empty() ? "host " + node.host : name_of_node(node.node);
}

// Why the node takes no groups now; null: it does.
const char* hindrance_of(const ClassView& disks, const NodeView& node) {
  if (node.standing == NodeStanding::draining) return " is being drained too";
  if (node.state != NodeState::up) return " is down";
  return disks.accepts_writes(node.node) ? nullptr : " is full";
}

std::string shortage_of(const ClusterView& cluster, const Members& members, const PoolView& pool,
                        NodeId without) {
  const ClassView disks(cluster, members, pool.disk_class);
  std::set<std::string> places;
  std::string hindered;
  for (const NodeView& node : cluster.map().nodes) {
    if (node.node == without || !disks.is_on(node)) continue;
    if (const char* const why = hindrance_of(disks, node)) {
      hindered += (hindered.empty() ? " (" : ", ") + name_of_node(node.node) + why;
    } else {
      places.insert(place_of(pool, node));
    }
  }
  const uint32_t needed = pool.redundancy().nodes();
  if (places.size() >= needed) return {};
  const bool coded = pool.code.is_set();
  const std::string kind = pool.disk_class.empty() ? "" : " with disks of class " + pool.disk_class;
  const std::string add = coded ? "add a storage node on a further host" : "add a storage node";
  return "the pool " + pool.name + " needs " + std::to_string(needed) +
         (coded ? " host" : " node") + (needed == 1 ? "" : "s") + kind + ", and has " +
         std::to_string(places.size()) + " without " + name_of_node(without) +
         (hindered.empty() ? "; " + add : hindered + "); mend that, or " + add) +
         (coded ? ", or empty the pool and run: dfsctl pool retire" : "");
}

}  // namespace

std::string shortage_without(const ClusterView& cluster, const Members& members, NodeId node) {
  for (const PoolView& pool : cluster.map().pools) {
    if (!has_blocks_on(cluster, pool, node)) continue;
    std::string shortage = shortage_of(cluster, members, pool, node);
    if (!shortage.empty()) return shortage;
  }
  return {};
}

// Nobody counts on a node that is in no group, and yet it may have the last good copy of what
// others found to be damaged or gone: it keeps what it has until the members of the group vouch for
// theirs.
Result<void> check_others_undamaged(const ClusterView& cluster, const Members& members,
                                    NodeId node) {
  const NodeView* const leaving = cluster.node(node);
  const Heartbeat* const its = members.last(node);
  const bool empty = its != nullptr && its->blocks == 0;
  if (leaving == nullptr || (leaving->state == NodeState::up && empty)) return {};
  const std::string name = "storage/" + std::to_string(node);
  for (const NodeView& other : cluster.map().nodes) {
    const Heartbeat* const told = members.last(other.node);
    if (other.node == node || told == nullptr) continue;
    if (told->blocks_bad == 0 && told->directories_failed == 0) continue;
    const std::string damaged = "storage/" + std::to_string(other.node);
    const char* const wait =
        leaving->state == NodeState::up ? "Let it run" : "Start it, and let it run";
    return Error{Code::conflict,
                 name + " cannot be removed yet: " + damaged +
                     " has damaged blocks or lost a directory, and " + name +
                     " is not known to be empty: it may have the last good copy. " + wait +
                     " until it "
                     "has no blocks, or see what would be lost with: dfsctl node remove " +
                     std::to_string(node) + " --accept-loss",
                 {{"node", std::to_string(node)}, {"damaged", std::to_string(other.node)}}};
  }
  return {};
}

std::string advice_for_removal(const ClusterView& cluster, const Members& members,
                               const NodeView& node, bool is_last) {
  const std::string number = std::to_string(node.node);
  const bool is_up = node.state == NodeState::up;
  if (!is_up && is_last) {
    return "start it again and drain it. When it will never come back, see what would be lost "
           "with: dfsctl node remove " +
           number + " --accept-loss";
  }
  std::string advice;
  if (!is_up) {
    advice = node.standing == NodeStanding::in
                 ? "it is down, and the repair begins after repair-after; wait for it, or start "
                   "the node again"
                 : "it is down, so wait for the repair: dfsctl tasks";
  } else if (node.standing == NodeStanding::draining) {
    advice = "wait for its drain: dfsctl tasks";
  } else {
    advice = "drain it first with: dfsctl node drain " + number;
  }
  const std::string shortage = shortage_without(cluster, members, node.node);
  return shortage.empty() ? advice : advice + ". That cannot end yet: " + shortage;
}

}  // namespace dfs
