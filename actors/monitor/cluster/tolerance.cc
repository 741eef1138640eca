#include "actors/monitor/cluster/tolerance.h"

#include <algorithm>
#include <map>

#include "actors/monitor/cluster/class_view.h"

namespace dfs {

namespace {

// Of "tcp://HOST:PORT#KEY".
std::string_view machine_address(std::string_view endpoint) {
  endpoint = endpoint.substr(0, endpoint.find('#'));
  return endpoint.substr(0, endpoint.rfind(':'));
}

std::string machines_text(size_t count) {
  return std::to_string(count) + (count == 1 ? " machine" : " machines");
}

// The votes of the heads, or the copies or shards of a block.
struct Spread {
  std::map<std::string, size_t> on_machines;
  size_t present = 0;
  size_t all = 0;
  size_t needed = 0;

  void add(const std::string& machine) {
    ++on_machines[machine];
    ++present;
  }
  bool suffices() const { return present >= needed; }
  // The worst case takes the machines that have most.
  uint32_t spare_machines() const {
    std::vector<size_t> shares;
    shares.reserve(on_machines.size());
    for (const auto& [machine, share] : on_machines) shares.push_back(share);
    std::ranges::sort(shares, std::greater());
    uint32_t spare = 0;
    size_t left = present;
    for (const size_t share : shares) {
      left -= share;
      if (left < needed) break;
      ++spare;
    }
    return spare;
  }
  std::string crowding() const {
    return on_machines.size() < present ? ", on " + machines_text(on_machines.size()) : "";
  }
};

Spread spread_of_votes(const ClusterView& cluster, const std::vector<HeadStatus>& heads,
                       const Absent& absent) {
  Spread votes;
  for (const HeadStatus& head : heads) {
    if (head.standing == Standing::learner) continue;
    ++votes.all;
    if (!absent.heads.contains(head.head)) votes.add(machine_of(cluster, head));
  }
  votes.needed = votes.all / 2 + 1;
  return votes;
}

// Only complete holders count, and only one for each slot of a band.
Spread spread_of_band(const ClusterView& cluster, const GroupView& first, const Absent& absent) {
  const Redundancy redundancy = cluster.pool_of(first).redundancy();
  Spread parts{{}, 0, redundancy.nodes(), redundancy.nodes_to_read()};
  for (const GroupView& slot : cluster.band_of(first)) {
    std::vector<NodeId> all = slot.members;
    all.insert(all.end(), slot.leaving.begin(), slot.leaving.end());
    for (const NodeId holder : all) {
      const NodeView* const node = cluster.node(holder);
      if (node == nullptr || absent.nodes.contains(holder) || slot.lacks(holder)) continue;
      parts.add(machine_of(*node));
      if (redundancy.is_coded()) break;
    }
  }
  return parts;
}

// The heads put small files into the default pool at any time, so it counts while it is empty too.
std::vector<const GroupView*> bands_that_count(const ClusterView& cluster) {
  const std::vector<GroupView>& groups = cluster.map().groups;
  const PoolId usual = cluster.pool(0).id;
  const bool is_empty = std::ranges::none_of(
      groups, [&](const GroupView& group) { return group.pool == usual && group.used; });
  std::vector<const GroupView*> bands;
  for (const GroupView& group : groups) {
    if (group.slot == 0 && (group.used || (is_empty && group.pool == usual)))
      bands.push_back(&group);
  }
  return bands;
}

std::string votes_text(const Spread& votes) {
  const std::string all = std::to_string(votes.all) + (votes.all == 1 ? " head" : " heads");
  return (votes.present == votes.all ? all : std::to_string(votes.present) + " of " + all) +
         votes.crowding();
}

std::string parts_text(const PoolView& pool, const Spread& parts) {
  const std::string all = std::to_string(parts.all) + (pool.code.is_set() ? " shards"
                                                       : parts.all == 1   ? " copy"
                                                                          : " copies");
  const std::string whole = pool.code.is_set() ? "code " + pool.code.text() : all;
  const std::string some = "some blocks have " + std::to_string(parts.present) + " of " + all;
  return "the pool " + pool.name + " (" + (parts.present >= parts.all ? whole : some) +
         parts.crowding() + ")";
}

bool is_on_machine(const ClusterView& cluster, const GroupView& first, const Absent& machine) {
  return std::ranges::any_of(cluster.band_of(first), [&](const GroupView& slot) {
    return std::ranges::any_of(machine.nodes, [&](NodeId node) { return slot.holds(node); });
  });
}

// The members of each band that take new blocks. A write needs one band with enough of them.
std::vector<Spread> write_targets(const ClusterView& cluster, const PoolView& pool,
                                  const Absent& absent) {
  const Spread none{{}, 0, 0, pool.redundancy().nodes_for(pool.min_copies)};
  const auto add = [&](Spread& target, const NodeView* node) {
    if (node != nullptr && node->has_class(pool.disk_class) && !absent.nodes.contains(node->node) &&
        !absent.full.contains(node->node) &&
        !absent.full_classes.contains({node->node, pool.disk_class}))
      target.add(machine_of(*node));
  };
  std::vector<Spread> targets;
  for (const GroupView& band : cluster.map().groups) {
    if (band.pool != pool.id || band.slot != 0) continue;
    Spread& target = targets.emplace_back(none);
    // A band without data follows the nodes, so no other one is better.
    if (!band.used) {
      for (const NodeView& node : cluster.map().nodes) add(target, &node);
      return {target};
    }
    for (const GroupView& slot : cluster.band_of(band)) {
      for (const NodeId member : slot.members) add(target, cluster.node(member));
    }
  }
  return targets;
}

// Whether `more` further machines can end all writes. One of them must be in the first target that
// is left, so the search is narrow.
bool can_end_writes(std::span<const Spread> targets, std::set<std::string>& failed, uint32_t more) {
  const auto left = std::ranges::find_if(targets, [&](const Spread& target) {
    size_t present = target.present;
    for (const std::string& machine : failed) {
      if (target.on_machines.contains(machine)) present -= target.on_machines.at(machine);
    }
    return present >= target.needed;
  });
  if (left == targets.end()) return true;
  if (more == 0 || left->spare_machines() >= failed.size() + more) return false;
  for (const auto& [machine, share] : left->on_machines) {
    if (!failed.insert(machine).second) continue;
    const bool ends = can_end_writes({left, targets.end()}, failed, more - 1);
    failed.erase(machine);
    if (ends) return true;
  }
  return false;
}

bool takes_writes(const ClusterView& cluster, const PoolView& pool, const Absent& absent) {
  return std::ranges::any_of(write_targets(cluster, pool, absent), &Spread::suffices);
}

// So many machines, up to `most`, may fail before the pool takes no writes.
uint32_t spare_for_writes(const ClusterView& cluster, const PoolView& pool, const Absent& absent,
                          uint32_t most) {
  const std::vector<Spread> targets = write_targets(cluster, pool, absent);
  std::set<std::string> failed;
  uint32_t spare = 0;
  while (spare < most && !can_end_writes(targets, failed, spare + 1)) ++spare;
  return spare;
}

}  // namespace

std::string machine_of(const NodeView& node) {
  return node.host.empty() ? "storage/" + std::to_string(node.node) : node.host;
}

std::string machine_of(const ClusterView& cluster, const HeadStatus& head) {
  if (const NodeView* const own = cluster.node(cluster.server_of(head.head)))
    return machine_of(*own);
  std::set<std::string> there;
  for (const NodeView& node : cluster.map().nodes) {
    if (machine_address(node.endpoint) == machine_address(head.broker))
      there.insert(machine_of(node));
  }
  if (there.empty()) return std::string(machine_address(head.broker));
  // The labels say that one address stands for several machines.
  return there.size() == 1 ? *there.begin() : "monitor/" + std::to_string(head.head);
}

bool is_heard_within(const HeadStatus& head, Duration limit) {
  return head.role != HeadRole::unknown && std::chrono::milliseconds(head.silent_ms) < limit;
}

Absent absent_now(const ClusterView& cluster, const Members& members,
                  const std::vector<HeadStatus>& heads, Duration limit, Instant now) {
  Absent absent;
  for (const NodeView& node : cluster.map().nodes) {
    if (node.state != NodeState::up || members.silence(node.node, now) >= limit)
      absent.nodes.insert(node.node);
    if (!members.accepts_writes(node.node)) absent.full.insert(node.node);
    for (const ClassSize& disks : node.classes) {
      if (!ClassView(cluster, members, disks.name).accepts_writes(node.node))
        absent.full_classes.emplace(node.node, disks.name);
    }
  }
  for (const HeadStatus& head : heads) {
    if (!is_heard_within(head, limit)) absent.heads.insert(head.head);
  }
  return absent;
}

Absent unreached_among(const std::vector<NodeStatus>& nodes) {
  Absent unreached;
  for (const NodeStatus& node : nodes) {
    if (!node.unreached_by.empty()) unreached.nodes.insert(node.view.node);
  }
  return unreached;
}

Absent whole_machine(const ClusterView& cluster, const std::vector<HeadStatus>& heads,
                     const NodeView& node) {
  const std::string name = machine_of(node);
  Absent machine;
  for (const NodeView& other : cluster.map().nodes) {
    if (machine_of(other) == name) machine.nodes.insert(other.node);
  }
  for (const HeadStatus& head : heads) {
    if (machine_of(cluster, head) == name) machine.heads.insert(head.head);
  }
  return machine;
}

Absent operator+(Absent some, const Absent& more) {
  some.nodes.insert(more.nodes.begin(), more.nodes.end());
  some.heads.insert(more.heads.begin(), more.heads.end());
  some.full.insert(more.full.begin(), more.full.end());
  some.full_classes.insert(more.full_classes.begin(), more.full_classes.end());
  return some;
}

FaultTolerance tolerance(const ClusterView& cluster, const std::vector<HeadStatus>& heads,
                         const Absent& absent) {
  constexpr size_t kPoolsNamed = 3;
  const Spread votes = spread_of_votes(cluster, heads, absent);
  FaultTolerance found;
  found.machines = votes.spare_machines();
  std::map<PoolId, Spread> weakest;
  for (const GroupView* const band : bands_that_count(cluster)) {
    const Spread parts = spread_of_band(cluster, *band, absent);
    const uint32_t spare = parts.spare_machines();
    found.machines = std::min(found.machines, spare);
    Spread& known = weakest.try_emplace(band->pool, parts).first->second;
    if (spare < known.spare_machines()) known = parts;
  }
  found.by_heads = votes.spare_machines() == found.machines;
  std::string limits = found.by_heads ? votes_text(votes) : "";
  for (const auto& [id, parts] : weakest) {
    if (parts.spare_machines() != found.machines || found.by_pools.size() == kPoolsNamed) continue;
    found.by_pools.push_back(cluster.pool(id).name);
    limits += (limits.empty() ? "" : " and by ") + parts_text(cluster.pool(id), parts);
  }
  for (const PoolView& pool : cluster.map().pools) {
    if (pool.retired || found.machines == 0) continue;
    const uint32_t spare = spare_for_writes(cluster, pool, absent, found.machines);
    if (spare == found.machines) continue;
    found.machines = spare;
    found.by_heads = false;
    found.by_pools = {pool.name};
    const uint32_t nodes = pool.redundancy().nodes_for(pool.min_copies);
    limits = "the pool " + pool.name + " (a write needs " + std::to_string(nodes) +
             (nodes == 1 ? " node" : " nodes") + " with room)";
  }
  found.text = (found.machines == 0 ? "no machine" : machines_text(found.machines)) +
               " may fail now; limited by " + limits;
  return found;
}

std::string harm_of_stop(const ClusterView& cluster, const std::vector<HeadStatus>& heads,
                         const Absent& absent, const Absent& machine) {
  const Absent then = absent + machine;
  if (const Spread votes = spread_of_votes(cluster, heads, then); !votes.suffices()) {
    if (votes.all == 1) return "it has the only head";
    return "only " + votes_text(votes) + " would remain, which is no majority";
  }
  for (const GroupView& group : cluster.map().groups) {
    if (group.slot != 0 || !group.used || !is_on_machine(cluster, group, machine)) continue;
    const Spread parts = spread_of_band(cluster, group, then);
    if (parts.suffices()) continue;
    const PoolView& pool = cluster.pool_of(group);
    return "some blocks of the pool " + pool.name + " would be unreadable: group " +
           std::to_string(group.group) + " has " +
           (pool.code.is_set() ? "only " + std::to_string(parts.present) + " complete shards"
                               : "no complete copy") +
           " on the other machines that are up";
  }
  return {};
}

std::vector<std::string> pools_stopped_by(const ClusterView& cluster, const Absent& absent,
                                          const Absent& machine) {
  const Absent then = absent + machine;
  std::vector<std::string> names;
  for (const PoolView& pool : cluster.map().pools) {
    if (!pool.retired && takes_writes(cluster, pool, absent) && !takes_writes(cluster, pool, then))
      names.push_back(pool.name);
  }
  return names;
}

// A group that is short of members waits for each node that could become one.
size_t groups_waiting_for(const ClusterView& cluster, const NodeView& node) {
  const auto waits = [&](const GroupView& group) {
    if (!group.used) return false;
    const PoolView& pool = cluster.pool_of(group);
    if (!group.holds(node.node)) {
      return !pool.code.is_set() && group.members.size() < pool.replicas &&
             node.standing == NodeStanding::in && node.has_class(pool.disk_class);
    }
    if (!group.lacks(node.node) || !std::ranges::contains(group.members, node.node)) return false;
    const Spread parts = spread_of_band(cluster, group, {});
    return parts.present < parts.all;
  };
  return static_cast<size_t>(std::ranges::count_if(cluster.map().groups, waits));
}

bool has_new_losses(const NodeRow& node, const Heartbeat* beat) {
  return beat != nullptr && beat->losses != 0 &&
         (node.boot != beat->boot || node.losses < beat->losses);
}

}  // namespace dfs
