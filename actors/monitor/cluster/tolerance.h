// What the loss of machines would cost: pure decisions about the heads and groups of now.
#pragma once

#include <set>
#include <string>
#include <utility>
#include <vector>

#include "actors/monitor/cluster/members.h"

namespace dfs {

// Nodes and heads with the same name fail together. It is the label `host`, where there is one.
std::string machine_of(const NodeView& node);
// A head is on the machine of its server, or else on that of the nodes with its address.
std::string machine_of(const ClusterView& cluster, const HeadStatus& head);

// Of a list that the leader has made.
bool is_heard_within(const HeadStatus& head, Duration limit);

// Those that count as stopped.
struct Absent {
  std::set<NodeId> nodes;
  std::set<MemberId> heads;
  std::set<NodeId> full = {};  // these count as stopped only for writes
  std::set<std::pair<NodeId, std::string>> full_classes = {};  // only for pools of that class
};
// All that are down, or silent for `limit`.
Absent absent_now(const ClusterView& cluster, const Members& members,
                  const std::vector<HeadStatus>& heads, Duration limit, Instant now);
// The nodes that send heartbeats, but do not answer.
Absent unreached_among(const std::vector<NodeStatus>& nodes);
// The nodes and heads on the machine of this node.
Absent whole_machine(const ClusterView& cluster, const std::vector<HeadStatus>& heads,
                     const NodeView& node);
Absent operator+(Absent some, const Absent& more);

// How many further machines may fail, whichever they are, so that a majority of the heads remains,
// each block can be read, and each pool takes writes.
FaultTolerance tolerance(const ClusterView& cluster, const std::vector<HeadStatus>& heads,
                         const Absent& absent);

// Why `machine` must not stop while the others are absent; empty: it may.
std::string harm_of_stop(const ClusterView& cluster, const std::vector<HeadStatus>& heads,
                         const Absent& absent, const Absent& machine);
// The pools that take writes now, and would take none without `machine`.
std::vector<std::string> pools_stopped_by(const ClusterView& cluster, const Absent& absent,
                                          const Absent& machine);

// The groups that have too few complete copies or shards until this node has got its own.
size_t groups_waiting_for(const ClusterView& cluster, const NodeView& node);
// The node has just found damage, and its groups do not say yet that it lacks blocks.
bool has_new_losses(const NodeRow& node, const Heartbeat* beat);

}  // namespace dfs
