#include "actors/monitor/leader/regrouping.h"

#include <algorithm>

#include "actors/monitor/cluster/bands.h"
#include "actors/monitor/cluster/class_view.h"

namespace dfs {

namespace {

// Nodes that start together join within moments; their groups are then set once.
constexpr Duration kRegroupDelay = std::chrono::milliseconds(200);
constexpr Duration kRegroupAgain = std::chrono::seconds(1);  // after a failure
// An upload that takes longer may have to write some blocks again when nodes join meanwhile.
constexpr Duration kUploadLasts = std::chrono::minutes(10);
constexpr Duration kUploadsEnd = std::chrono::seconds(30);  // then some may have

// Groups without data leave full nodes, unless too few are left.
std::vector<PlacementNode> nodes_for_unused(const ClusterMap& map, const ClassView& disks) {
  std::vector<PlacementNode> nodes;
  uint32_t takers = 0;
  for (const NodeView& node : map.nodes) {
    const bool usable =
        node.state == NodeState::up && node.standing == NodeStanding::in && disks.is_on(node);
    nodes.push_back({node.node, node.host, disks.size(node), usable, node.rack});
    takers += usable && disks.accepts_writes(node.node) ? 1 : 0;
  }
  const bool enough = std::ranges::all_of(map.pools, [&](const PoolView& pool) {
    return pool.disk_class != disks.name() || takers >= pool.redundancy().group_members();
  });
  for (PlacementNode& node : nodes) {
    node.usable = node.usable && (!enough || disks.accepts_writes(node.node));
  }
  return nodes;
}

}  // namespace

void Regrouping::soon() {
  if (!head_.works() || head_.cluster.rebuilding() || timer_.is_set()) return;
  timer_.set(kRegroupDelay, [this] { regroup(); });
}

void Regrouping::hurry() {
  if (timer_.is_set()) regroup();
}

void Regrouping::look_again() {
  if (head_.bus.now() >= again_) soon();
}

// The groups as placement() may change them. One that a running upload was just sent to, with all
// its copies, is left alone as if it were in use: the upload would have to write its blocks again.
std::vector<GroupView> Regrouping::groups_to_place() const {
  std::vector<GroupView> groups = head_.cluster.map().groups;
  if (!uploading_()) return groups;
  for (GroupView& group : groups) {
    const auto plan = planned_.find(group.band());
    if (plan == planned_.end() || head_.bus.now() - plan->second >= kUploadLasts) continue;
    const uint32_t wanted = head_.cluster.pool_of(group).redundancy().group_members();
    const auto is_full = [&](const GroupView& slot) { return slot.members.size() >= wanted; };
    if (std::ranges::all_of(head_.cluster.band_of(group), is_full)) group.used = true;
  }
  return groups;
}

// Groups follow the nodes that join; a node that is down keeps its places, for it may be back with
// all it holds. A plan that is asked for meanwhile waits, so that the first upload after the first
// Join already finds groups.
void Regrouping::regroup() {
  timer_.cancel();
  if (proposing_) return soon();
  std::erase_if(planned_, [now = head_.bus.now()](const auto& planned) {
    return now - planned.second >= kUploadLasts;
  });
  again_ = planned_.empty() ? Instant::max() : head_.bus.now() + kUploadsEnd;
  const std::vector<GroupView> groups = groups_to_place();
  SetGroups command;
  for (const ClassView& disks : ClassView::all(head_.cluster, head_.members)) {
    const std::vector<GroupMembers> changes =
        place_groups(nodes_for_unused(head_.cluster.map(), disks), groups,
                     head_.cluster.map().pools, PlacementOf::unused, disks.name());
    command.groups.insert(command.groups.end(), changes.begin(), changes.end());
  }
  if (command.groups.empty()) return;
  proposing_ = true;
  head_.bus.log(Level::info, "groups change", {{"groups", command.groups.size()}});
  head_.service.propose(command, [this](Result<Outcome> outcome) {
    proposing_ = false;
    if (!outcome) {
      head_.command_failed("SetGroups", outcome.error());
      again_ = head_.bus.now() + kRegroupAgain;
    }
    done_(outcome);
  });
}

}  // namespace dfs
