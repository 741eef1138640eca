// Which servers become heads, and which heads leave.
#include "actors/monitor/cluster/head_plan.h"

#include <doctest/doctest.h>

#include <random>
#include <set>

namespace dfs {
namespace {

SpareServer spare_server(NodeId node) {
  return {node, "machine-" + std::to_string(node), "broker-" + std::to_string(node)};
}

PlannedHead head_on(NodeId node, MemberId id) {
  return {id, spare_server(node).machine, spare_server(node).broker, node};
}

HeadFacts servers_with(NodeId heads, NodeId spares, size_t wanted = 3) {
  HeadFacts facts{{}, {}, wanted, 1};
  for (NodeId node = 1; node <= heads; ++node) facts.heads.push_back(head_on(node, node));
  for (NodeId node = 1; node <= spares; ++node) facts.spares.push_back(spare_server(heads + node));
  return facts;
}

void lose_head(PlannedHead& head) {
  head.gone = true;
  head.answers = false;
}

// Takes one step of the plan. False if it has none.
bool follow_plan(HeadFacts& facts, MemberId& last_id) {
  const HeadPlan plan = plan_heads(facts);
  if (plan.leaving != 0) {
    const PlannedHead head = *std::ranges::find(facts.heads, plan.leaving, &PlannedHead::id);
    std::erase_if(facts.heads, [&](const PlannedHead& each) { return each.id == head.id; });
    if (head.answers && !head.leaves) facts.spares.push_back(spare_server(head.node));
    return true;
  }
  if (plan.joining.empty()) return false;
  const NodeId node = plan.joining.back();
  std::erase_if(facts.spares, [&](const SpareServer& spare) { return spare.node == node; });
  facts.heads.push_back(head_on(node, ++last_id));
  return true;
}

}  // namespace

TEST_SUITE("monitor") {
  TEST_CASE("heads: five machines get five if a pool survives two losses") {
    std::vector<PoolView> pools = {{"default", 2}, {"cold", 2, 1, 64, 1, false, {2, 1}}};
    CHECK(heads_wanted(pools, 9) == 3);
    pools.back().replicas = 3;
    CHECK(heads_wanted(pools, 4) == 3);
    CHECK(heads_wanted(pools, 5) == 5);
    pools.back().retired = true;
    CHECK(heads_wanted(pools, 5) == 3);
    CHECK(plan_heads(servers_with(3, 1, 5)).joining.empty());
    CHECK(plan_heads(servers_with(3, 3, 5)).joining == std::vector<NodeId>{4, 5});
    CHECK(plan_heads(servers_with(1, 3, 5)).joining == std::vector<NodeId>{2, 3});
  }

  TEST_CASE("heads: a machine gets only one") {
    HeadFacts facts = servers_with(1, 3);
    facts.spares[0].machine = facts.heads[0].machine;
    CHECK(plan_heads(facts).joining == std::vector<NodeId>{3, 4});
    facts.spares[1].machine = facts.spares[2].machine;
    CHECK(plan_heads(facts).joining.empty());
  }

  TEST_CASE("heads: one that is gone leaves only when its successor votes") {
    for (const NodeId count : {3u, 5u}) {
      HeadFacts facts = servers_with(count, 0, count);
      lose_head(facts.heads[1]);
      CHECK(plan_heads(facts).leaving == 0);
      facts.spares = {spare_server(8), spare_server(9)};
      CHECK(plan_heads(facts).joining == std::vector<NodeId>{8});
      CHECK(plan_heads(facts).leaving == 0);
      facts.heads.push_back(head_on(8, 8));
      facts.heads.back().votes = false;
      CHECK(plan_heads(facts).joining.empty());
      CHECK(plan_heads(facts).leaving == 0);
      facts.heads.back().votes = true;
      CHECK(plan_heads(facts).leaving == 2);
    }
  }

  TEST_CASE("heads: a server that has lost the data of its head replaces it") {
    HeadFacts facts = servers_with(3, 0);
    facts.spares = {spare_server(3)};
    facts.heads[2].answers = false;
    CHECK(plan_heads(facts).leaving == 0);
    lose_head(facts.heads[2]);
    CHECK(plan_heads(facts).joining.empty());
    CHECK(plan_heads(facts).leaving == 3);
  }

  TEST_CASE("heads: a live one stays while it is needed") {
    HeadFacts facts = servers_with(5, 0);
    facts.heads[4].leaves = true;
    CHECK(plan_heads(facts).leaving == 5);
    SUBCASE("as the third") {
      facts.heads.erase(facts.heads.begin() + 2, facts.heads.begin() + 4);
    }
    SUBCASE("while another is away") {
      facts.heads[1].answers = false;
    }
    SUBCASE("during a maintenance") {
      facts.has_maintenance = true;
    }
    CHECK(plan_heads(facts).leaving == 0);
    CHECK_FALSE(plan_heads(facts).hands_over);
  }

  TEST_CASE("heads: four become three, unless one is a separate daemon") {
    HeadFacts facts = servers_with(4, 0);
    facts.leader = 4;
    CHECK(plan_heads(facts).leaving == 3);
    facts.heads[0].node = 0;
    CHECK(plan_heads(facts).leaving == 0);
  }

  TEST_CASE("heads: after any losses and drains the plan ends, and keeps a live majority") {
    for (uint64_t seed = 1; seed <= 2000; ++seed) {
      CAPTURE(seed);
      std::mt19937_64 random(seed);
      const NodeId count = random() % 2 == 0 ? 3 : 5;
      HeadFacts facts = servers_with(count, static_cast<NodeId>(random() % 4));
      size_t lost = 0;
      size_t machines = facts.spares.size();
      for (PlannedHead& head : facts.heads) {
        head.leaves = random() % 3 == 0;
        machines += head.leaves ? 0 : 1;
        if (head.id == 1 || random() % 3 != 0 || lost == count / 2) continue;
        lose_head(head);
        ++lost;
      }
      facts.wanted = count == 5 && machines >= 5 ? 5 : 3;
      const auto sound = [&] {
        return static_cast<size_t>(std::ranges::count_if(
            facts.heads, [](const PlannedHead& head) { return head.answers && !head.leaves; }));
      };
      const size_t available = sound() + facts.spares.size();
      MemberId last_id = count;
      for (int steps = 0; follow_plan(facts, last_id); ++steps) {
        REQUIRE(steps < 12);
        REQUIRE(facts.heads.size() >= 3);
        const auto live = std::ranges::count(facts.heads, true, &PlannedHead::answers);
        REQUIRE(2 * static_cast<size_t>(live) > facts.heads.size());
      }
      if (available < facts.wanted) continue;
      CHECK(sound() == facts.wanted);
      CHECK(facts.heads.size() == facts.wanted);
    }
  }
}

}  // namespace dfs
