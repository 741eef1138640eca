#include "cli/views/explain.h"

#include <algorithm>
#include <map>
#include <span>

#include "cli/terminal/output.h"

namespace dfs::cli {

namespace {

const NodeView* find(const ClusterMap& map, NodeId id) {
  const auto found = std::find_if(map.nodes.begin(), map.nodes.end(),
                                  [&](const NodeView& node) { return node.node == id; });
  return found == map.nodes.end() ? nullptr : &*found;
}

std::string name_of(NodeId node) {
  return "storage/" + std::to_string(node);
}

std::string names_of(const std::vector<NodeId>& nodes) {
  std::string text;
  for (size_t i = 0; i < nodes.size(); ++i) {
    text += (i == 0 ? "" : i + 1 == nodes.size() ? " and " : ", ") + name_of(nodes[i]);
  }
  return text;
}

Redundancy redundancy_of(const ClusterMap& map, const GroupView& group) {
  for (const PoolView& pool : map.pools) {
    if (pool.id == group.pool) return pool.redundancy();
  }
  return {0, {}};
}

// "3 copies", "6 shards"
std::string pieces_of(const Redundancy& redundancy) {
  return counted(redundancy.nodes(), redundancy.is_coded() ? "shard" : "copy");
}

// The group, or all slots of its band.
std::span<const GroupView> slots_of(const ClusterMap& map, const GroupView& group) {
  const Redundancy redundancy = redundancy_of(map, group);
  if (!redundancy.is_coded()) return {&group, 1};
  return {find_group(map.groups, group.band()), redundancy.nodes()};
}

std::vector<NodeId> members_of(const ClusterMap& map, const GroupView& group) {
  std::vector<NodeId> members;
  for (const GroupView& slot : slots_of(map, group)) {
    members.insert(members.end(), slot.members.begin(), slot.members.end());
  }
  return members;
}

// Nodes that may be given copies.
std::vector<const NodeView*> takers(const ClusterMap& map) {
  std::vector<const NodeView*> nodes;
  for (const NodeView& node : map.nodes) {
    const bool takes = node.state == NodeState::up && node.standing == NodeStanding::in;
    if (takes) nodes.push_back(&node);
  }
  return nodes;
}

using Label = std::string NodeView::*;

// Members that share what `label` names; nodes without a label share nothing.
void explain_domain(const ClusterMap& map, const GroupView& group, const char* domain, Label label,
                    std::vector<Reason>& reasons) {
  std::map<std::string, std::vector<NodeId>> members;
  for (const NodeId member : members_of(map, group)) {
    const NodeView* const node = find(map, member);
    if (node != nullptr && !(node->*label).empty()) members[node->*label].push_back(member);
  }
  std::set<std::string> there;
  for (const NodeView* const node : takers(map)) there.insert(node->*label);
  const Redundancy redundancy = redundancy_of(map, group);
  // A band survives the loss of a rack that has no more shards than the code has parity.
  const size_t harmless = label == &NodeView::rack ? std::max(redundancy.code().parity, 1u) : 1;
  for (const auto& [name, nodes] : members) {
    if (nodes.size() <= harmless) continue;
    const bool must = there.size() < redundancy.nodes();
    const std::string why = must ? "the nodes that take data are on " +
                                       counted(there.size(), domain) + ", fewer than the " +
                                       pieces_of(redundancy) + " of the pool; add nodes elsewhere"
                                 : "they were chosen before there was another " +
                                       std::string(domain) + "; dfsctl rebalance moves one of them";
    reasons.push_back({std::string("same-") + domain, group.group, nodes,
                       names_of(nodes) + (nodes.size() == 2 ? " are both on " : " are all on ") +
                           domain + " " + printable(name) + ": " + why});
  }
}

void explain_shortage(const ClusterMap& map, const GroupView& group, std::vector<Reason>& reasons) {
  const Redundancy redundancy = redundancy_of(map, group);
  const std::vector<NodeId> members = members_of(map, group);
  if (members.size() >= redundancy.nodes()) return;
  const size_t nodes = takers(map).size();
  std::string why = nodes < redundancy.nodes()
                        ? "only " + counted(nodes, "node") + " can take data; add nodes"
                        : "a node is about to be given to it; watch dfsctl tasks";
  if (redundancy.is_coded()) why += ". Each shard needs a host of its own";
  reasons.push_back({"short", group.group, members,
                     "only " + counted(members.size(), "node") + " for the " +
                         pieces_of(redundancy) + " of the pool: " + why});
}

// Holders that are down while there is data to hold. Whoever may lack blocks is no whole copy.
void explain_silence(const ClusterMap& map, const GroupView& group, std::vector<Reason>& reasons) {
  if (!group.used) return;
  std::vector<NodeId> down;
  uint32_t copies = 0;
  const Redundancy redundancy = redundancy_of(map, group);
  for (const GroupView& slot : slots_of(map, group)) {
    std::vector<NodeId> holders = slot.members;
    holders.insert(holders.end(), slot.leaving.begin(), slot.leaving.end());
    uint32_t whole = 0;
    for (const NodeId holder : holders) {
      const NodeView* const node = find(map, holder);
      const bool up = node != nullptr && node->state == NodeState::up;
      if (!up) down.push_back(holder);
      if (up && !slot.lacks(holder)) ++whole;
    }
    copies += std::min(whole, redundancy.group_members());
  }
  if (down.empty() || copies >= redundancy.nodes()) return;
  const std::string count = copies == 0 ? "none" : std::to_string(copies);
  std::string text =
      std::string(redundancy.is_coded() ? "shards are missing: " : "too few copies: ") + count +
      " of " + std::to_string(redundancy.nodes()) + " can be read, " + names_of(down) +
      (down.size() == 1 ? " is down" : " are down");
  if (redundancy.is_coded()) text += "; a read needs " + std::to_string(redundancy.nodes_to_read());
  reasons.push_back({"few-copies", group.group, down, std::move(text)});
}

void explain_moves(const ClusterMap& map, const GroupView& group, std::vector<Reason>& reasons) {
  for (const Lack& lack : group.lacking) {
    const NodeView* const node = find(map, lack.node);
    const bool up = node != nullptr && node->state == NodeState::up;
    reasons.push_back({"lacking",
                       group.group,
                       {lack.node},
                       name_of(lack.node) + " may lack blocks since log entry " +
                           std::to_string(lack.since) +
                           (up ? "; the others fill it, see dfsctl tasks"
                               : "; it is down and is filled when it is back")});
  }
  for (const NodeId node : group.leaving) {
    reasons.push_back({"leaving",
                       group.group,
                       {node},
                       name_of(node) + " leaves as soon as all members have every block"});
  }
}

}  // namespace

std::vector<Reason> explain_group(const ClusterMap& map, const GroupView& group) {
  std::vector<Reason> reasons;
  explain_silence(map, group, reasons);
  explain_shortage(map, group, reasons);
  explain_domain(map, group, "host", &NodeView::host, reasons);
  explain_domain(map, group, "rack", &NodeView::rack, reasons);
  for (const GroupView& slot : slots_of(map, group)) explain_moves(map, slot, reasons);
  return reasons;
}

std::vector<std::string> lines_of(const std::vector<Reason>& reasons) {
  std::vector<std::pair<std::string, std::vector<GroupId>>> alike;
  for (const Reason& reason : reasons) {
    const auto same = std::find_if(alike.begin(), alike.end(),
                                   [&](const auto& each) { return each.first == reason.text; });
    if (same == alike.end()) {
      alike.push_back({reason.text, {reason.group}});
    } else {
      same->second.push_back(reason.group);
    }
  }
  std::vector<std::string> lines;
  for (const auto& [text, groups] : alike) {
    std::string numbers;
    for (const GroupId group : groups) {
      numbers += (numbers.empty() ? "" : ", ") + std::to_string(group);
    }
    lines.push_back((groups.size() == 1 ? "group " : "groups ") + numbers + ": " + text);
  }
  return lines;
}

std::vector<Reason> explain_groups(const ClusterMap& map, const std::set<GroupId>& groups) {
  std::vector<Reason> reasons;
  for (const GroupView& group : map.groups) {
    if (!groups.contains(group.group)) continue;
    auto own = explain_group(map, group);
    reasons.insert(reasons.end(), own.begin(), own.end());
  }
  return reasons;
}

std::vector<Reason> explain_node(const ClusterMap& map, NodeId node) {
  std::set<GroupId> groups;
  for (const GroupView& group : map.groups) {
    if (group.holds(node)) groups.insert(group.band());
  }
  std::vector<Reason> reasons;
  for (Reason& reason : explain_groups(map, groups)) {
    const auto& nodes = reason.nodes;
    const bool concerns = std::find(nodes.begin(), nodes.end(), node) != nodes.end();
    if (concerns) reasons.push_back(std::move(reason));
  }
  return reasons;
}

std::string describe_lease(const std::string& kind, const std::string& path, Ino ino) {
  const std::string place = path.empty() ? "inode " + std::to_string(ino) : printable(path);
  return (kind == "locks" ? "a lease on the locks of " : "a " + kind + " lease on ") + place;
}

Reason explain_lease(const LeaseView& lease) {
  const char* const waits = lease.kind == "locks"  ? "a lock of another mount"
                            : lease.kind == "read" ? "a change by another client"
                                                   : "each request of another client";
  return {"lease",
          0,
          {},
          "mount " + std::to_string(lease.mount) + " (" + printable(lease.directory) + " on " +
              printable(lease.host) + ") has " + describe_lease(lease.kind, lease.path, lease.ino) +
              "; " + waits + " recalls it"};
}

}  // namespace dfs::cli
