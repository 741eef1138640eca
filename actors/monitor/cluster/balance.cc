#include "actors/monitor/cluster/balance.h"

#include <algorithm>
#include <cmath>
#include <map>
#include <numeric>
#include <optional>
#include <unordered_map>

#include "actors/monitor/cluster/racks.h"

namespace dfs {

namespace {

constexpr double kClose = 0.01;  // so equally full are nodes in the end
// A group will get new data. Until then it counts as if all groups together had so much of the
// whole: nodes without data then get groups in proportion to their size.
constexpr double kExpected = 0.05;
constexpr double kStep = 0.002;  // a smaller gain is worth no move
constexpr double kFull = 0.93;
constexpr size_t kLooks = 16;  // at the fullest and at the emptiest nodes, for one move

struct Node {
  BalanceNode is;
  double held = 0;                        // bytes
  double used = 0;                        // with what is expected
  std::map<PoolId, double> seats;         // groups of each pool
  std::map<PoolId, double> awaited = {};  // more groups that it can get when it takes data again
  double part(double bytes) const {
    return bytes / static_cast<double>(std::max<uint64_t>(is.total, 1));
  }
  double fullness() const { return part(used); }
};

struct Group {
  BalanceGroup is;
  std::vector<size_t> members;  // indices of nodes, chain order
  double weight = 0;
  bool changed = false;
  bool has(size_t node) const { return std::ranges::contains(members, node); }
};

class Balance {
 public:
  Balance(const std::vector<BalanceNode>& nodes, const std::vector<BalanceGroup>& groups,
          double fineness, size_t most)
      : most_(most), close_(kClose * fineness), step_(kStep * fineness) {
    std::unordered_map<NodeId, size_t> places;
    for (const BalanceNode& node : nodes) {
      const auto others = static_cast<double>(node.others);
      places.emplace(node.node, nodes_.size());
      racks_.add(node.rack);
      nodes_.push_back({node, others, others, {}});
    }
    meetings_.assign(nodes.size(), std::vector<int>(nodes.size()));
    double whole = 0;
    double seats = 0;
    for (const Node& node : nodes_) whole += static_cast<double>(node.is.total);
    for (const BalanceGroup& group : groups) seats += static_cast<double>(group.members.size());
    const double expected = kExpected * fineness * whole / std::max(seats, 1.0);
    // Groups without data get other nodes when a full node has room again.
    const bool unused_stay = std::ranges::all_of(nodes, &BalanceNode::takes);
    for (const BalanceGroup& group : groups) {
      Group& own = groups_.emplace_back();
      own.is = group;
      own.weight = static_cast<double>(group.bytes) + (group.used || unused_stay ? expected : 0);
      for (const NodeId member : group.members) {
        const auto found = places.find(member);
        if (found == places.end()) {
          own.is.free = false;  // it waits for a repair
          continue;
        }
        Node& node = nodes_[found->second];
        node.used += own.weight;
        node.held += static_cast<double>(group.bytes);
        ++node.seats[group.pool];
        own.members.push_back(found->second);
      }
      meet(own, 1);
    }
    set_fair_seats();
    set_awaited_seats();
  }

  std::vector<GroupMembers> decide(const BalanceGoal& goal) {
    relieve_full();
    if (!goal.only_hopeless) even_out(goal);
    std::vector<GroupMembers> changes;
    for (const size_t index : order_) {
      GroupMembers now{groups_[index].is.group, {}};
      for (const size_t member : groups_[index].members) {
        now.members.push_back(nodes_[member].is.node);
      }
      if (now.members != groups_[index].is.members) changes.push_back(std::move(now));
    }
    return changes;
  }

 private:
  // What one exchange makes of a group; less is better, the first first.
  struct Worth {
    int blocked = 0;   // other members that take no data
    int fullness = 0;  // of the fuller one of the two nodes then, in steps
    int meetings = 0;  // with the other members, in groups
    auto operator<=>(const Worth&) const = default;
  };

  void even_out(const BalanceGoal& goal) {
    open_pools();
    seat_nodes();
    if (goal.urgent) return;
    part_domains();
    if (goal.began || gap() > goal.gap * goal.fineness) level();
    if (goal.began) even_seats();
  }

  bool is_enough() const { return order_.size() >= most_; }
  double size_of(size_t node) const {
    return static_cast<double>(std::max<uint64_t>(nodes_[node].is.total, 1));
  }

  // What others left of the node.
  static double room_of(const Node& node) {
    return static_cast<double>(node.is.total - std::min(node.is.others, node.is.total));
  }

  // In proportion to their room, and at most all groups of the pool.
  void set_fair_seats() {
    double whole = 0;
    for (const Node& node : nodes_) whole += room_of(node);
    for (const Group& group : groups_) {
      pools_[group.is.pool].groups += 1;
      pools_[group.is.pool].seats += static_cast<double>(group.is.members.size());
    }
    for (auto& [id, pool] : pools_) pool.per_byte = pool.seats / std::max(whole, 1.0);
  }
  // Groups without data avoid a full node until it has deleted the copies that moved away.
  void set_awaited_seats() {
    const auto full = static_cast<double>(
        std::ranges::count_if(nodes_, [](const Node& node) { return !node.is.takes; }));
    for (size_t node = 0; node < nodes_.size(); ++node) {
      if (nodes_[node].is.takes) continue;
      for (const Group& group : groups_) {
        if (group.is.used || group.has(node)) continue;
        const auto places = static_cast<double>(group.members.size());
        nodes_[node].awaited[group.is.pool] += std::min(1.0, places / full);
      }
    }
  }
  // `freed`: bytes of `others` that leave the node.
  double fair_seats(size_t node, PoolId pool, double freed = 0) const {
    const Pool& its = pools_.at(pool);
    return std::min(its.groups, its.per_byte * (room_of(nodes_[node]) + freed));
  }
  double least_seats(size_t node, PoolId pool, double freed = 0) const {
    const double share = fair_seats(node, pool, freed);
    return share < 1 ? 0 : std::max(1.0, std::floor(share / 2));
  }
  bool can_spare_seat(size_t node, PoolId pool, double freed = 0) {
    const double then = nodes_[node].seats[pool] + std::floor(nodes_[node].awaited[pool]);
    return then > least_seats(node, pool, freed);
  }
  bool can_spare(size_t node, const Group& group) {
    return can_spare_seat(node, group.is.pool, padding_on(node, group));
  }

  // Members that would fail together with `node`, in place of `without`: hosts before racks.
  std::pair<int, int> shared(const Group& group, size_t node, size_t without) const {
    std::pair<int, int> sum;
    const BalanceNode& its = nodes_[node].is;
    for (const size_t member : group.members) {
      if (member == without || member == node) continue;
      const BalanceNode& other = nodes_[member].is;
      sum.first += !its.host.empty() && its.host == other.host ? 1 : 0;
      sum.second += !its.rack.empty() && its.rack == other.rack ? 1 : 0;
    }
    return sum;
  }

  bool may_exchange(const Group& group, size_t out, size_t in) const {
    return group.is.free && group.has(out) && !group.has(in) && has_room(group, in) &&
           shared(group, in, out) <= shared(group, out, out);
  }
  // Nobody is made full.
  bool has_room(const Group& group, size_t in) const {
    const double then = nodes_[in].held + static_cast<double>(group.is.bytes);
    const Node& node = nodes_[in];
    const double most = std::min(kFull, 1 - node.part(static_cast<double>(node.is.spared)));
    return node.is.takes && (group.is.bytes == 0 || node.part(then) < most);
  }

  // The padding counts as `others` of the node, but it moves with the group. If a move ignored
  // that, the way back would look like a gain too.
  double padding_on(size_t node, const Group& group) const {
    return static_cast<double>(std::min(group.is.padding, nodes_[node].is.others));
  }
  double fullness_then(const Group& group, size_t out, size_t in) const {
    return std::max((nodes_[out].used - group.weight) / size_of(out),
                    (nodes_[in].used + group.weight + padding_on(out, group)) / size_of(in));
  }

  Worth worth(const Group& group, size_t out, size_t in) const {
    Worth worth;
    for (const size_t member : group.members) {
      if (member == out) continue;
      worth.blocked += nodes_[member].is.takes ? 0 : 1;
      worth.meetings += meetings_[in][member];
    }
    worth.fullness = static_cast<int>(fullness_then(group, out, in) / step_);
    return worth;
  }

  // In how many groups two nodes meet: the mates of a node should be all others.
  void meet(const Group& group, int count) {
    for (const size_t a : group.members) {
      for (const size_t b : group.members) meetings_[a][b] += a == b ? 0 : count;
    }
  }

  void exchange(Group& group, size_t out, size_t in) {
    meet(group, -1);
    *std::find(group.members.begin(), group.members.end(), out) = in;
    meet(group, 1);
    const auto bytes = static_cast<double>(group.is.bytes);
    nodes_[out].held -= bytes;
    nodes_[in].held += bytes;
    nodes_[out].used -= group.weight;
    nodes_[in].used += group.weight;
    --nodes_[out].seats[group.is.pool];
    ++nodes_[in].seats[group.is.pool];
    if (std::exchange(group.changed, true)) return;
    order_.push_back(static_cast<size_t>(&group - groups_.data()));
  }

  std::vector<size_t> by_fullness() const {
    std::vector<size_t> order(nodes_.size());
    std::iota(order.begin(), order.end(), size_t{0});
    std::stable_sort(order.begin(), order.end(), [&](size_t a, size_t b) {
      return nodes_[a].fullness() < nodes_[b].fullness();
    });
    return order;
  }

  // The emptiest node that takes data and suits, in place of `out`.
  std::optional<size_t> emptiest_for(const Group& group, size_t out) const {
    for (const size_t in : by_fullness()) {
      if (may_exchange(group, out, in)) return in;
    }
    return std::nullopt;
  }

  // There may be room for one exchange only. So the member with the least room goes first.
  void relieve_full() {
    for (Group& group : groups_) {
      if (group.is.hopeless.empty()) continue;
      const std::vector<size_t> order = by_fullness();
      for (auto out = order.rbegin(); out != order.rend() && !is_enough(); ++out) {
        const bool is_hopeless = std::ranges::contains(group.is.hopeless, nodes_[*out].is.node);
        if (!is_hopeless || !group.has(*out)) continue;
        for (const size_t in : order) {
          if (group.has(in) || !has_room(group, in)) continue;
          if (nodes_[in].is.spared >= nodes_[in].is.total) continue;  // even if the size is unknown
          if (shared(group, in, *out) > shared(group, *out, *out)) continue;
          exchange(group, *out, in);
          break;
        }
      }
    }
  }

  void part_domains() {
    const auto rack_of = [this](size_t node) -> const std::string& { return nodes_[node].is.rack; };
    for (Group& group : groups_) {
      for (const size_t member : std::vector<size_t>(group.members)) {
        if (is_enough() || !group.is.free) break;
        const auto now = shared(group, member, member);
        if (now.first == 0 && !racks_.can_part(group.members, member, rack_of)) continue;
        for (const size_t in : by_fullness()) {
          if (!may_exchange(group, member, in) || shared(group, in, member) >= now) continue;
          exchange(group, member, in);
          break;
        }
      }
    }
  }

  size_t blocked_in(const Group& group) const {
    return static_cast<size_t>(
        std::count_if(group.members.begin(), group.members.end(),
                      [&](size_t member) { return !nodes_[member].is.takes; }));
  }

  // A node with some room counts as full when it has refused a larger block. A node with even less
  // room would refuse that block too, and the group would move again.
  bool gains_room(const Group& group, size_t out, size_t in) const {
    const auto room = [](const Node& node) {
      return static_cast<double>(node.is.total) - static_cast<double>(node.is.spared) - node.held;
    };
    const double then = room(nodes_[in]) - static_cast<double>(group.is.bytes);
    return group.is.bytes == 0 || then > std::min<double>(room(nodes_[out]), kBlockBytesMax);
  }

  // A pool of which every group has a full member gets some that have none, as many as there are
  // nodes to write to.
  void open_pools() {
    const auto takers = static_cast<size_t>(std::count_if(
        nodes_.begin(), nodes_.end(), [](const Node& node) { return node.is.takes; }));
    for (const auto& [id, pool] : pools_) {
      size_t open = 0;
      for (const Group& group : groups_) {
        open += group.is.pool == id && !group.members.empty() && blocked_in(group) == 0 ? 1 : 0;
      }
      for (Group& group : groups_) {
        if (open >= takers || is_enough()) break;
        const size_t blocked = blocked_in(group);
        if (group.is.pool != id || !group.is.free || blocked == 0) continue;
        if (group.members.size() > takers) break;
        for (const size_t member : std::vector<size_t>(group.members)) {
          if (nodes_[member].is.takes) continue;
          const auto in = emptiest_for(group, member);
          if (in && gains_room(group, member, *in)) exchange(group, member, *in);
        }
        open += blocked_in(group) == 0 ? 1 : 0;
      }
    }
  }

  // Whoever has less than half of its share gets a group from the fullest that has more than that.
  void seat_nodes() {
    for (const auto& [id, pool] : pools_) {
      for (size_t in = 0; in < nodes_.size(); ++in) {
        while (nodes_[in].is.takes && nodes_[in].seats[id] < least_seats(in, id)) {
          if (is_enough() || !take_any(in, id)) break;
        }
      }
    }
  }

  bool take_any(size_t in, PoolId pool) {
    const std::vector<size_t> order = by_fullness();
    for (auto out = order.rbegin(); out != order.rend(); ++out) {
      if (!can_spare_seat(*out, pool)) continue;
      const auto is_spare = [&](const Group& group) { return can_spare(*out, group); };
      if (move_best(*out, in, pool, is_spare)) return true;
    }
    return false;
  }

  // Moves the best of the groups that suit.
  template <class Suits>
  bool move_best(size_t out, size_t in, std::optional<PoolId> pool, Suits suits) {
    Group* best = nullptr;
    Worth least;
    for (Group& group : groups_) {
      if (pool && group.is.pool != *pool) continue;
      if (!may_exchange(group, out, in)) continue;
      if (!pool && !can_spare(out, group)) continue;
      if (!suits(group)) continue;
      const Worth its = worth(group, out, in);
      if (best != nullptr && its >= least) continue;
      best = &group;
      least = its;
    }
    if (best != nullptr) exchange(*best, out, in);
    return best != nullptr;
  }

  double gap() const {
    double least = 1;
    double most = 0;
    for (const Node& node : nodes_) {
      if (node.is.takes) least = std::min(least, node.part(node.held));
      most = std::max(most, node.part(node.held));
    }
    return most - least;
  }

  void level() {
    while (!is_enough() && level_once()) {
    }
  }

  bool level_once() {
    const std::vector<size_t> order = by_fullness();
    const size_t some = std::min(kLooks, order.size());
    for (size_t high = order.size(); high-- > order.size() - some;) {
      const double fullest = nodes_[order[high]].fullness();
      for (size_t low = 0; low < std::min(high, some); ++low) {
        if (fullest - nodes_[order[low]].fullness() <= close_) break;
        if (!nodes_[order[low]].is.takes) continue;
        const auto gains = [&](const Group& group) {
          return fullness_then(group, order[high], order[low]) < fullest - step_;
        };
        if (move_best(order[high], order[low], std::nullopt, gains)) return true;
      }
    }
    return false;
  }

  // Whether level() could answer this move with another one. It never moves a very light group.
  bool upsets_level(const Group& group, size_t out, size_t in, double emptiest) const {
    const double weight = group.weight + padding_on(out, group);
    const double high = nodes_[in].part(nodes_[in].used + weight);
    const double low = std::min(emptiest, nodes_[out].part(nodes_[out].used - weight));
    return high > nodes_[out].fullness() && high - low > close_ && nodes_[in].part(weight) > step_;
  }

  // Nodes that are equally full may still have unequal numbers of groups, mostly while there is
  // little data. New data would then make them unequal. Shares change a little with each move, for
  // old copies need room until they are removed: that alone is no reason for the next move.
  void even_seats() {
    for (const auto& [id, pool] : pools_) {
      while (!is_enough() && even_seats_once(id)) {
      }
    }
  }

  bool even_seats_once(PoolId pool) {
    std::vector<std::pair<double, size_t>> surplus;
    double emptiest = 1;
    double fullest = 0;
    for (size_t node = 0; node < nodes_.size(); ++node) {
      surplus.emplace_back(nodes_[node].seats[pool] - fair_seats(node, pool), node);
      if (nodes_[node].is.takes) emptiest = std::min(emptiest, nodes_[node].fullness());
      fullest = std::max(fullest, nodes_[node].fullness());
    }
    std::sort(surplus.begin(), surplus.end());
    const size_t out = surplus.back().second;
    const double no_gain = 1 + kClose * (1 + fair_seats(out, pool));
    for (const auto& entry : surplus) {
      const size_t in = entry.second;
      if (!nodes_[in].is.takes) continue;
      if (surplus.back().first - entry.first <= no_gain) return false;
      const auto stays_level = [&](const Group& group) {
        return fullness_then(group, out, in) <= std::max(fullest, emptiest + close_) &&
               (nodes_[out].used - group.weight) / size_of(out) >=
                   std::min(emptiest, fullest - close_);
      };
      const auto suits = [&](const Group& group) {
        const double shift = padding_on(out, group) * pools_.at(pool).per_byte;  // of the shares
        return surplus.back().first - entry.first > no_gain + shift && stays_level(group) &&
               !upsets_level(group, out, in, emptiest);
      };
      if (move_best(out, in, pool, suits)) return true;
    }
    return false;
  }

  struct Pool {
    double groups = 0;
    double seats = 0;
    double per_byte = 0;
  };
  const size_t most_;
  const double close_;
  const double step_;
  Racks racks_;
  std::vector<Node> nodes_;
  std::vector<Group> groups_;
  std::map<PoolId, Pool> pools_;
  std::vector<std::vector<int>> meetings_;
  std::vector<size_t> order_;  // of the groups that changed
};

}  // namespace

std::vector<GroupMembers> balance(const std::vector<BalanceNode>& nodes,
                                  const std::vector<BalanceGroup>& groups, const BalanceGoal& goal,
                                  size_t most) {
  if (nodes.empty()) return {};  // all are down
  return Balance(nodes, groups, goal.fineness, most).decide(goal);
}

}  // namespace dfs
