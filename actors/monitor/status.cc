#include <algorithm>

#include "actors/monitor/cluster/class_view.h"
#include "actors/monitor/cluster/holders.h"
#include "actors/monitor/monitor_state.h"

namespace dfs {

namespace {

void count_groups(const ClusterView& cluster, ClusterStatus& status) {
  for (const GroupView& group : cluster.map().groups) {
    const PoolView& pool = cluster.pool_of(group);
    size_t up = 0;
    bool whole = true;
    for (const GroupView& slot : cluster.band_of(group)) {
      for (const NodeId node : slot.members) {
        up += cluster.is_up(node) ? 1 : 0;
        whole = whole && cluster.is_up(node);
      }
      whole = whole && slot.lacking.empty() && slot.leaving.empty();
    }
    if (whole && up >= pool.redundancy().nodes()) {
      ++status.groups_healthy;
    } else if (pool.redundancy().copies_on(up) >= pool.min_copies) {
      ++status.groups_degraded;
    } else {
      ++status.groups_down;
    }
  }
}

std::string of_all(uint32_t some, size_t all) {
  return std::to_string(some) + " of " + std::to_string(all) + " groups";
}

// What is being copied, and where it is most urgent.
std::string repairs_of(const ClusterView& cluster) {
  size_t repaired = 0;
  std::vector<GroupId> single;
  std::vector<GroupId> lost;
  for (const GroupView& group : cluster.map().groups) {
    repaired += group.lacking.empty() && group.leaving.empty() ? 0 : 1;
    if (!group.used || group.slot != 0) continue;
    const size_t complete = Repairs::complete_live(cluster, group);
    if (complete == 0) lost.push_back(group.group);
    if (complete == 1 && cluster.pool_of(group).replicas > 1) single.push_back(group.group);
  }
  std::string text;
  const auto add = [&text](const std::string& part) { text += (text.empty() ? "" : "; ") + part; };
  if (repaired > 0) {
    add(std::to_string(repaired) + (repaired == 1 ? " group is" : " groups are") +
        " being repaired");
  }
  if (!single.empty()) add("only one complete copy can be reached of group " + enumerated(single));
  if (!lost.empty()) add("no complete copy can be reached of group " + enumerated(lost));
  return text;
}

std::string blocks_text(uint64_t count) {
  return std::to_string(count) + (count == 1 ? " block" : " blocks");
}

// Of a node that is up.
std::vector<std::string> troubles_of(const Heartbeat& beat) {
  std::vector<std::string> troubles;
  if (beat.directories_failed != 0) {
    troubles.push_back("has lost " + std::to_string(beat.directories_failed) + " of its " +
                       std::to_string(beat.directories) + " disks");
  }
  if (!beat.accepts_writes && !beat.all_disks_failed()) troubles.emplace_back("is full");
  if (beat.blocks_bad != 0) {
    troubles.push_back("has " + blocks_text(beat.blocks_bad) + " with damage that is not repaired");
  }
  if (beat.blocks_stranded != 0) {
    troubles.push_back("is a former holder, and may have the only good copy of " +
                       blocks_text(beat.blocks_stranded));
  }
  return troubles;
}

void append(std::string& reasons, const std::string& reason) {
  if (!reasons.empty()) reasons += "; ";
  reasons += reason;
}

}  // namespace

// One of the words of ClusterStatus::health; the reason in status.reason.
std::string Monitor::State::health(ClusterStatus& status) const {
  const ClusterMap& map = cluster().map();
  if (status.heads.leader == 0) {
    status.reason = "no head leads: too few of the heads are in contact with each other";
    return "unavailable";
  }
  if (const std::string recovery = recovery_text(); !recovery.empty()) {
    status.reason = recovery;
    return "unavailable";
  }
  // Only the leader hears from all heads.
  for (const HeadStatus& head : status.heads.heads) {
    const auto silent = std::chrono::milliseconds(head.silent_ms);
    if (!serving() || head.head == identity.member || silent < settings.down_after) continue;
    append(status.reason, "monitor/" + std::to_string(head.head) + " at " + head.endpoint +
                              " is silent for " + std::to_string(head.silent_ms / 1000) + " s");
  }
  for (const std::string& ailment : ailments(status)) append(status.reason, ailment);
  if (map.nodes.empty()) {
    append(status.reason, "no storage node has joined yet");
    return "unavailable";
  }
  for (const NodeStatus& node : status.nodes) {
    const std::string name = "storage/" + std::to_string(node.view.node);
    if (node.view.state == NodeState::down) {
      append(status.reason, name + " at " + node.view.endpoint + " is down, silent for " +
                                std::to_string(node.silent_ms / 1000) + " s");
      if (node.view.standing == NodeStanding::out) status.reason += ", and was given up";
    } else {
      for (const std::string& trouble : troubles_of(node.heartbeat)) {
        append(status.reason, name + " at " + node.view.endpoint + " " + trouble);
      }
    }
  }
  if (map.nodes.size() < cluster().pool(0).replicas) {
    append(status.reason, "there are fewer storage nodes (" + std::to_string(map.nodes.size()) +
                              ") than copies asked for (" +
                              std::to_string(cluster().pool(0).replicas) + ")");
  }
  for (const std::string& trouble : class_troubles(cluster(), members))
    append(status.reason, trouble);
  if (status.groups_degraded > 0) {
    append(status.reason, of_all(status.groups_degraded, map.groups.size()) +
                              " have fewer live and complete copies than asked for");
  }
  if (const std::string repairs = repairs_of(cluster()); !repairs.empty()) {
    append(status.reason, repairs);
  }
  if (status.groups_down > 0) {
    append(status.reason, of_all(status.groups_down, map.groups.size()) +
                              " have too few live copies to be written");
  }
  if (status.groups_down == map.groups.size()) return "unavailable";
  return status.reason.empty() ? "ok" : "degraded";
}

void Monitor::State::list_nodes(ClusterStatus& status) {
  std::unordered_map<NodeId, uint32_t> groups;
  for (const GroupView& group : cluster().map().groups) {
    for (const NodeId node : group.members) ++groups[node];
  }
  for (const NodeView& node : cluster().map().nodes) {
    const Heartbeat* heartbeat = members.last(node.node);
    const Duration silent = members.silence(node.node, bus.now());
    status.nodes.push_back({node, heartbeat != nullptr ? *heartbeat : Heartbeat(),
                            static_cast<uint32_t>(silent / std::chrono::milliseconds(1)),
                            groups[node.node]});
  }
}

// Tells of disks that fill and clocks that are wrong.
void Monitor::State::watch_ailments() {
  ClusterStatus now;
  list_nodes(now);
  for (Event& event : reign->ailments.look(replica.status().heads, now.nodes)) {
    event.time_ms = replica.time_ms();
    event.actor = bus.address();
    publish_event(event);
  }
}

// The head tells it itself: it may have a new table before the leader looks.
void Monitor::State::tell_damage(const std::string& why) {
  Event event;
  event.topic = why.empty() ? "table-replaced" : "table-damaged";
  event.time_ms = replica.time_ms();
  event.actor = bus.address();
  event.fields = {{"head", std::to_string(identity.member)}};
  if (!why.empty()) event.fields["why"] = why;
  publish_event(event);
}

Result<ClusterStatus> Monitor::State::status(Rows& rows, const GetStatus&, const Requester&) {
  auto tree = rows.require<TreeRow>(keys::tree());
  if (!tree) return tree.error();
  const ClusterMap& map = cluster().map();
  ClusterStatus status;
  status.cluster = map.cluster;
  status.epoch = map.epoch;
  status.monitor = bus.address();
  status.applied = replica.applied();
  status.uptime_ms = static_cast<uint64_t>((bus.now() - started) / std::chrono::milliseconds(1));
  status.files = tree->files;
  status.directories = tree->directories;
  status.authentication = authenticates();
  status.denied = denied;
  status.mounts = lease_counts;
  status.mounts.leases = machine.leases().size();
  status.pools = map.pools;
  status.heads = replica.status();
  auto content = rows.get<ContentRow>(keys::content());
  if (!content) return content.error();
  const ContentRow counts = content->value_or(ContentRow());
  status.content = {counts.live, counts.live_bytes, counts.dead, counts.dead_bytes};
  status.secure = settings.secure;
  if (settings.socket_refusals) status.refused = settings.socket_refusals();
  if (lock) {
    DFS_VALUE(status.endings, lock->endings());
  }
  list_nodes(status);
  count_groups(cluster(), status);
  status.incarnation = incarnation();
  DFS_VALUE(status.reason, missing_text(rows));
  if (reign->archiving) {
    status.archive = reign->archiving->status();
    const std::string ailment = reign->archiving->ailment();
    if (!ailment.empty()) append(status.reason, ailment);
  }
  status.health = health(status);
  return status;
}

}  // namespace dfs
