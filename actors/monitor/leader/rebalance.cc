// Repairs: nodes get their shares. New ones take new data at once; what is there follows.
#include <algorithm>

#include "actors/common/fill_room.h"
#include "actors/monitor/leader/repairs.h"

namespace dfs {

namespace {

constexpr Duration kMeasure = std::chrono::seconds(10);
constexpr Duration kMeasureSoon = std::chrono::seconds(2);  // while data moves
constexpr Duration kMeasureAnswer = std::chrono::seconds(2);
constexpr Duration kFresh = std::chrono::seconds(3);  // what was measured; much may go at once
constexpr Duration kPlan = std::chrono::seconds(1);   // between two looks

// The most that blocks need beyond their estimate: for alignment, a long header and page sums.
uint64_t padding_of(const Digest& digest) {
  return digest.blocks * kBlockOverheadBytes + digest.bytes / 1000;
}

}  // namespace

void Repairs::measure_if_due(Duration period) {
  if (measuring_ || world_.bus.now() < std::min(measure_again_, measured_ + period)) return;
  measure_again_ = world_.bus.now() + period;
  scope_.spawn(measure());
}

// What each node holds of each group, by its own word.
Task<void> Repairs::measure() {
  measuring_ = true;
  std::vector<NodeId> nodes;
  for (const NodeView& node : world_.cluster.map().nodes) {
    if (node.state == NodeState::up) nodes.push_back(node.node);
  }
  for (const NodeId id : nodes) {
    const NodeView* const node = world_.cluster.node(id);
    if (node == nullptr) continue;
    CallOptions options;
    options.deadline = kMeasureAnswer;
    const Result<Answer<GetDigests>> answer = DFS_AWAIT(world_.calls.call(
        node->endpoint, "storage/" + std::to_string(id), GetDigests(), std::move(options)));
    if (!answer) continue;
    Held held{{}, {}, answer->message.space};
    const uint64_t overhead = held.space.empty() ? 0 : kBlockOverheadBytes;
    for (const Digest& digest : answer->message.digests) {
      held.bytes[digest.group] = digest.bytes + digest.blocks * overhead;
      held.padding[digest.group] = padding_of(digest);
    }
    held_[id] = std::move(held);
  }
  std::erase_if(held_,
                [this](const auto& entry) { return world_.cluster.node(entry.first) == nullptr; });
  // A member that was being filled says too little, even if it is complete by now.
  sizes_.clear();
  paddings_.clear();
  for (const auto& [node, held] : held_) {
    if (!world_.cluster.is_up(node)) continue;
    for (const auto& [group, bytes] : held.bytes) sizes_[group] = std::max(sizes_[group], bytes);
    for (const auto& [group, bytes] : held.padding) {
      paddings_[group] = std::max(paddings_[group], bytes);
    }
  }
  measuring_ = false;
  measured_ = world_.bus.now();
  const TaskRow& settings = task("rebalance");
  const bool may_move = world_.settings.balance_percent != 0 && !settings.paused &&
                        !settings.stopped && !is_repairing();
  world_.measured(sizes_of_bands(), may_move);
}

GroupBytes Repairs::sizes_of_bands() const {
  GroupBytes sizes;
  for (const GroupView& group : world_.cluster.map().groups) {
    uint64_t& bytes = sizes[group.band()];
    bytes = std::max(bytes, bytes_of(group));
  }
  return sizes;
}

uint64_t Repairs::bytes_of(const GroupView& group) const {
  const auto found = sizes_.find(group.group);
  return found == sizes_.end() ? 0 : found->second;
}

uint64_t Repairs::held_by(NodeId node, GroupId group) const {
  const auto held = held_.find(node);
  if (held == held_.end() || !held->second.bytes.contains(group)) return 0;
  return held->second.bytes.at(group);
}

// The space that a node uses for anything but the pools of a class. `used_bytes` is from its
// heartbeat, which also counts blocks that have come since the measurement.
uint64_t Repairs::others_on(NodeId node, const ClassView& disks, uint64_t used_bytes) const {
  const auto held = held_.find(node);
  if (held == held_.end()) return used_bytes;
  const ClassSpace* const then = find_class(held->second.space, disks.name());
  uint64_t others = then != nullptr ? then->used_bytes : used_bytes;
  for (const auto& [id, bytes] : held->second.bytes) {
    const GroupView* const group = world_.cluster.group(id);
    if (group != nullptr ? disks.includes(*group) : disks.name().empty()) {
      others -= std::min(others, bytes);
    }
  }
  return others;
}

// Those that are there to stay. What the others have is the work of repairs and drains.
std::vector<BalanceNode> Repairs::nodes_to_balance(const ClassView& disks) const {
  std::set<NodeId> cramped;
  for (const auto& [group, node] : short_of_room()) {
    if (disks.includes(*world_.cluster.group(group))) cramped.insert(node);
  }
  std::vector<BalanceNode> nodes;
  for (const NodeView& view : world_.cluster.map().nodes) {
    if (view.state != NodeState::up || view.standing != NodeStanding::in) continue;
    if (!disks.is_on(view)) continue;
    BalanceNode& node = nodes.emplace_back();
    node.node = view.node;
    node.host = view.host;
    node.rack = view.rack;
    node.takes = disks.accepts_writes(view.node);
    const ClassSpace space = disks.assumed_space(view);
    node.total = space.total_bytes;
    node.others = others_on(view.node, disks, space.used_bytes);
    const bool has_room = room_for_fills(space) > 0 && !cramped.contains(view.node);
    node.spared = has_room ? spared_by_fills(space) : node.total;
  }
  return nodes;
}

std::vector<BalanceGroup> Repairs::groups_to_balance(const ClassView& disks) const {
  const std::set<Key> cramped = short_of_room();
  std::vector<BalanceGroup> groups;
  for (const GroupView& view : world_.cluster.map().groups) {
    if (!disks.includes(view)) continue;
    BalanceGroup& group = groups.emplace_back();
    group.group = view.group;
    group.pool = view.pool;
    group.members = view.members;
    group.bytes = bytes_of(view);
    group.padding = paddings_.contains(view.group) ? paddings_.at(view.group) : 0;
    group.used = view.used;
    group.free = view.used && !is_moving(view) && !is_wanting(view);
    for (const NodeId member : view.members) {
      const bool full = !disks.accepts_writes(member);
      const Key key{view.group, member};
      if (cramped.contains(key) || (full && parked_.contains(key)))
        group.hopeless.push_back(member);
    }
  }
  return groups;
}

// Each class may have `most` moves, so that none waits for another.
std::vector<GroupMove> Repairs::moves_to_balance(BalanceGoal goal, size_t most) const {
  std::vector<GroupMove> moves;
  const std::vector<GroupView>& map = world_.cluster.map().groups;
  for (const ClassView& disks : ClassView::all(world_.cluster, world_.members)) {
    const std::vector<BalanceGroup> groups = join_bands(map, groups_to_balance(disks));
    const std::vector<BalanceNode> nodes = nodes_to_balance(disks);
    goal.fineness = fineness_for(nodes, groups, world_.settings.growth);
    for (GroupMembers& change : split_bands(map, balance(nodes, groups, goal, most))) {
      moves.push_back(
          {change.group, find_group(map, change.group)->epoch, std::move(change.members)});
    }
  }
  return moves;
}

// Repair comes first: what is endangered needs the nodes' time more than fair shares do.
bool Repairs::is_repairing() const {
  return std::any_of(fills_.begin(), fills_.end(), [](const auto& entry) {
    return entry.second.task != "rebalance" && !entry.second.audited;
  });
}

// A fill without room goes to another node, even if the rebalance is off or has no place left.
void Repairs::relieve_cramped() {
  if (short_of_room().empty()) return;
  measure_if_due(kMeasureSoon);
  if (proposed_.contains("moves") || !returned_.empty() || measured_ == Instant()) return;
  if (world_.bus.now() < relieve_again_) return;
  relieve_again_ = world_.bus.now() + kPlan;
  std::vector<GroupMove> moves = moves_to_balance({.only_hopeless = true}, moving_max());
  if (!moves.empty()) propose_moves(std::move(moves), "members have no room");
}

void Repairs::rebalance() {
  const TaskRow& settings = task("rebalance");
  if (!settings.active) balanced_ = false;  // an abort must not end the next rebalance
  const bool by_itself = world_.settings.balance_percent != 0;
  if (!by_itself && !settings.active) {
    const bool grows = world_.settings.growth.applies_to(world_.cluster.map().nodes.size());
    if (grows) measure_if_due(kMeasure);
    return;
  }
  if (proposed_.contains("moves") || proposed_.contains("rebalance")) return;
  // Groups without data come first: they may give a node its share, and nothing has to be copied.
  if (world_.regrouping() || !returned_.empty()) return;
  if (std::exchange(balanced_, false)) return set_active("rebalance", false);
  const Instant now = world_.bus.now();
  measure_if_due(settings.active ? kMeasureSoon : kMeasure);
  if (now < balance_again_) return;
  balance_again_ = now + kPlan;
  size_t moving = 0;
  size_t busy = 0;
  for (const GroupView& group : world_.cluster.map().groups) {
    if (!is_moving(group) || task_of(group) != "rebalance") continue;
    ++moving;
    busy += is_busy(group) ? 1 : 0;
  }
  const size_t most = moving_max() / 2;
  if (busy >= most) return;
  BalanceGoal goal;
  goal.gap = world_.settings.balance_percent / 100.0;
  goal.began = settings.active;
  const bool is_old = measured_ == Instant() || (!settings.active && now - measured_ > kFresh);
  const bool waits = settings.paused || settings.stopped;
  goal.urgent = waits || is_old || is_repairing();
  std::vector<GroupMove> moves = moves_to_balance(goal, most - busy);
  if (moves.empty()) {
    // The moves changed the shares. The task ends when the groups without data have followed.
    balanced_ = settings.active && moving == 0 && !goal.urgent;
    if (balanced_) world_.regroup();
    return;
  }
  if (!waits) set_active("rebalance", true);
  proposed_.insert("moves");
  propose(MoveGroups{std::move(moves), "rebalance"},
          [this](const Result<Outcome>&) { proposed_.erase("moves"); });
}

std::vector<PlannedMove> Repairs::plan() const {
  std::vector<PlannedMove> plan = described(moves_to_balance({0, true, false}, kBatchMax));
  if (plan.size() > kBatchMax) plan.resize(kBatchMax);
  return plan;
}

}  // namespace dfs
