#include "actors/monitor/cluster/head_plan.h"

#include <algorithm>

#include "messages/cluster/servers.h"

namespace dfs {

namespace {

constexpr size_t kHeadsForTwoLosses = 5;

template <class Fits>
size_t count_heads(const HeadFacts& facts, const Fits& fits) {
  return static_cast<size_t>(std::ranges::count_if(facts.heads, fits));
}

bool is_in_place_of(const SpareServer& spare, const PlannedHead& head) {
  return spare.node == head.node || spare.machine == head.machine || spare.broker == head.broker;
}

// One for each machine that has no head.
std::vector<SpareServer> free_spares(const HeadFacts& facts) {
  std::vector<SpareServer> free;
  for (const SpareServer& spare : facts.spares) {
    const auto is_there = [&](const PlannedHead& head) { return is_in_place_of(spare, head); };
    if (count_heads(facts, is_there) == 0 &&
        !std::ranges::contains(free, spare.machine, &SpareServer::machine)) {
      free.push_back(spare);
    }
  }
  return free;
}

// An even number of heads survives no more than one head less. So the cluster grows only to a
// number that it can reach. 0: it cannot even reach three.
size_t reachable_heads(const HeadFacts& facts, size_t spares) {
  const size_t most = count_heads(facts, [](const auto& head) { return !head.leaves; }) + spares;
  return most >= facts.wanted ? facts.wanted : most >= kGrownHeads ? kGrownHeads : 0;
}

// The successor votes before the head leaves, so that a failed start costs nothing.
bool is_replaced(const HeadFacts& facts, const PlannedHead& head, size_t goal) {
  const auto stays = [&](const PlannedHead& other) {
    return other.id != head.id && other.votes && !other.leaves;
  };
  return goal != 0 && count_heads(facts, stays) >= goal;
}

// A spare on the machine of the dead head can only start after the removal.
MemberId dead_head_to_remove(const HeadFacts& facts, size_t goal, bool others_join) {
  for (const PlannedHead& head : facts.heads) {
    if (!head.gone && (!head.leaves || head.answers)) continue;
    const auto waits = [&](const SpareServer& spare) { return is_in_place_of(spare, head); };
    if (is_replaced(facts, head, goal)) return head.id;
    if (!others_join && std::ranges::any_of(facts.spares, waits)) return head.id;
  }
  return 0;
}

// The leader goes last, so that it hands over only once.
MemberId drained_head_to_remove(const HeadFacts& facts, size_t goal) {
  MemberId found = 0;
  for (const PlannedHead& head : facts.heads) {
    if (!head.leaves || !is_replaced(facts, head, goal)) continue;
    if (found == 0 || found == facts.leader) found = head.id;
  }
  return found;
}

MemberId surplus_head(const HeadFacts& facts) {
  const auto is_settled = [](const PlannedHead& head) {
    return head.node != 0 && head.votes && !head.leaves;
  };
  const size_t count = facts.heads.size();
  if (count <= facts.wanted || count % 2 != 0 || count_heads(facts, is_settled) != count) return 0;
  MemberId youngest = 0;
  for (const PlannedHead& head : facts.heads) {
    if (head.id == facts.leader) continue;
    if (std::ranges::count(facts.heads, head.machine, &PlannedHead::machine) > 1) return head.id;
    youngest = std::max(youngest, head.id);
  }
  return youngest;
}

}  // namespace

size_t heads_wanted(const std::vector<PoolView>& pools, size_t machines) {
  // A coded pool has one copy more than parity shards.
  const bool survives_two = std::ranges::any_of(
      pools, [](const PoolView& pool) { return pool.replicas >= 3 && !pool.retired; });
  return survives_two && machines >= kHeadsForTwoLosses ? kHeadsForTwoLosses : kGrownHeads;
}

HeadPlan plan_heads(const HeadFacts& facts) {
  const std::vector<SpareServer> spares = free_spares(facts);
  const size_t goal = reachable_heads(facts, spares.size());
  const size_t sound =
      count_heads(facts, [](const auto& head) { return !head.leaves && !head.gone; });
  HeadPlan plan;
  for (const SpareServer& spare : spares) {
    if (sound + plan.joining.size() < goal) plan.joining.push_back(spare.node);
  }
  // While another head is away, the cluster needs the vote of each one that works.
  const auto is_away = [](const auto& head) { return head.votes && !head.leaves && !head.answers; };
  plan.hands_over = goal != 0 && !facts.has_maintenance && count_heads(facts, is_away) == 0;
  plan.leaving = dead_head_to_remove(facts, goal, !plan.joining.empty());
  plan.why = "it is gone";
  if (plan.leaving != 0 || !plan.hands_over) return plan;
  plan.leaving = drained_head_to_remove(facts, goal);
  plan.why = "its node leaves the cluster";
  if (plan.leaving != 0) return plan;
  plan.leaving = surplus_head(facts);
  plan.why = "the cluster has one head too many";
  return plan;
}

}  // namespace dfs
