#include "actors/monitor/cluster/reseating.h"

#include <algorithm>
#include <map>
#include <optional>
#include <tuple>

namespace dfs {

namespace {

class Reseating {
 public:
  Reseating(const ClusterView& cluster, const SeatFacts& facts) : cluster_(cluster), facts_(facts) {
    for (const BalanceNode& node : facts.nodes) loads_[node.node] = {node.total, node.others};
    for (const BalanceGroup& group : facts.groups) {
      for (const NodeId member : group.members) seat(member, group);
    }
  }

  std::vector<GroupMove> decide() {
    if (facts_.trims) apply(&Reseating::trim);
    apply(&Reseating::take_back);
    if (facts_.levels) apply(&Reseating::relieve);
    return std::move(moves_);
  }

 private:
  struct Load {
    uint64_t total = 0;
    uint64_t used = 0;  // when all moves have ended
    uint64_t seats = 0;
  };
  using Seats = std::optional<std::vector<NodeId>>;  // nothing: no change
  using Rule = Seats (Reseating::*)(const GroupView&, const BalanceGroup&);

  void apply(Rule rule) {
    for (const BalanceGroup& group : facts_.groups) {
      const GroupView& view = *cluster_.group(group.group);
      if (!view.used || changed_.contains(view.band())) continue;
      Seats members = (this->*rule)(view, group);
      if (!members) continue;
      changed_.insert(view.band());
      moves_.push_back({view.group, view.epoch, std::move(*members)});
    }
  }

  Seats trim(const GroupView& view, const BalanceGroup& group) {
    if (view.members.size() <= cluster_.pool_of(view).redundancy().group_members())
      return std::nullopt;
    const NodeId worst = std::ranges::max(view.members, {}, [&](NodeId id) {
      const bool stays = loads_.contains(id);
      const Load load = stays ? loads_.at(id) : Load();
      const double share = static_cast<double>(load.seats) / static_cast<double>(load.total + 1);
      return std::tuple(!stays, view.lacks(id), shared(view, id, id), share);
    });
    unseat(worst, group);
    std::vector<NodeId> members = view.members;
    std::erase(members, worst);
    return members;
  }

  Seats take_back(const GroupView& view, const BalanceGroup& group) {
    for (const NodeId former : view.leaving) {
      for (const NodeId member : view.members) {
        if (!view.lacks(member) || !suits(view, former, member)) continue;
        const uint64_t kept = facts_.held(former, view.group);
        const uint64_t copied = facts_.held(member, view.group);
        const bool is_back = facts_.returned.contains(former) && kept >= copied;
        const bool is_stuck = std::ranges::contains(group.hopeless, member);
        if (is_back || (is_stuck && (!view.lacks(former) || kept > copied))) {
          return exchange(group, member, former);
        }
      }
    }
    return std::nullopt;
  }

  Seats relieve(const GroupView& view, const BalanceGroup& group) {
    for (const NodeId former : facts_.returned) {
      if (!group.free || 2 * facts_.held(former, view.group) <= group.bytes) continue;
      std::vector<NodeId> members = view.members;
      std::erase_if(members, [&](NodeId member) { return !suits(view, former, member); });
      if (members.empty()) continue;
      const NodeId fullest =
          std::ranges::max(members, {}, [this](NodeId id) { return fullness(id); });
      if (fullness(former, group.bytes) < fullness(fullest))
        return exchange(group, fullest, former);
    }
    return std::nullopt;
  }

  // How many members of the band but `without` would fail with the node: by host, and by rack.
  std::pair<int, int> shared(const GroupView& view, NodeId id, NodeId without) const {
    std::pair<int, int> sum;
    const NodeView* const node = cluster_.node(id);
    for (const GroupView& slot : cluster_.band_of(view)) {
      for (const NodeId member : slot.members) {
        const NodeView* const other = cluster_.node(member);
        if (member == without || node == nullptr || other == nullptr) continue;
        sum.first += member == id || (!node->host.empty() && node->host == other->host) ? 1 : 0;
        sum.second += !node->rack.empty() && node->rack == other->rack ? 1 : 0;
      }
    }
    return sum;
  }

  bool suits(const GroupView& view, NodeId in, NodeId out) const {
    if (!loads_.contains(in) || view.has_member(in)) return false;
    const std::pair<int, int> then = shared(view, in, out);
    if (cluster_.pool_of(view).code.is_set() && then.first > 0) return false;
    return then <= shared(view, out, out);
  }

  double fullness(NodeId node, uint64_t more = 0) const {
    const auto load = loads_.find(node);
    if (load == loads_.end() || load->second.total == 0) return 1;
    return static_cast<double>(load->second.used + more) / static_cast<double>(load->second.total);
  }

  void seat(NodeId node, const BalanceGroup& group) {
    if (!loads_.contains(node)) return;
    loads_[node].used += group.bytes;
    ++loads_[node].seats;
  }
  void unseat(NodeId node, const BalanceGroup& group) {
    if (!loads_.contains(node)) return;
    loads_[node].used -= group.bytes;
    --loads_[node].seats;
  }
  std::vector<NodeId> exchange(const BalanceGroup& group, NodeId out, NodeId in) {
    unseat(out, group);
    seat(in, group);
    std::vector<NodeId> members = group.members;
    std::ranges::replace(members, out, in);
    return members;
  }

  const ClusterView& cluster_;
  const SeatFacts& facts_;
  std::map<NodeId, Load> loads_;
  std::set<GroupId> changed_;  // bands
  std::vector<GroupMove> moves_;
};

}  // namespace

std::vector<GroupMove> reseat(const ClusterView& cluster, const SeatFacts& facts) {
  return Reseating(cluster, facts).decide();
}

}  // namespace dfs
