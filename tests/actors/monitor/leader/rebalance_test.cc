// Nodes get their shares by themselves: when they join, when they return, and when others are full.
#include "tests/actors/monitor/storages.h"

using namespace dfs;

namespace {

MonitorSettings balanced() {
  MonitorSettings settings = TestStorages::small();
  settings.balance_percent = 10;
  return settings;
}

bool is_under_way(TestStorages& test) {
  const auto tasks = test.tasks();
  return std::any_of(tasks.begin(), tasks.end(), [](auto& task) { return task.id == "rebalance"; });
}

// Of the first group that a new file would go to.
std::set<NodeId> written_by_a_put(TestStorages& test) {
  const auto plan = test.ask(plan_of("/new", 1));
  std::set<NodeId> nodes;
  if (!plan) return nodes;
  for (const GroupMember& member : plan->groups.at(0).members) {
    if (member.up) nodes.insert(member.node);
  }
  return nodes;
}

}  // namespace

TEST_SUITE_BEGIN("monitor");

TEST_CASE("two full nodes and two new ones: new data goes to these before anything was copied") {
  TestStorages test(balanced());
  test.polls_needed = 1'000'000;  // no fill ends
  test.join_all(2);
  test.use_all("/f");
  for (const NodeId node : {1, 2}) test.nodes[node].full = true;
  test.run(1s);
  CHECK(written_by_a_put(test).empty());
  REQUIRE(test.join('3').ok());
  REQUIRE(test.join('4').ok());
  test.run(3s);
  CHECK(written_by_a_put(test) == std::set<NodeId>{3, 4});
  test.polls_needed = 2;
  CHECK(test.run_until([&] { return test.whole(2) && !is_under_way(test); }));
  for (const NodeId node : {3, 4}) CHECK(test.groups_of(node) >= 4);
}

TEST_CASE("data moves by itself until all have their share, and then rests") {
  TestStorages test(balanced());
  test.join_all(2);
  test.use_all("/f");
  test.run(5s);
  CHECK(test.began.empty());
  REQUIRE(test.join('3').ok());
  REQUIRE(test.join('4').ok());
  CHECK(test.run_until([&] { return test.groups_of(3) > 0 && test.groups_of(4) > 0; }, 5s));
  CHECK(test.run_until([&] { return test.whole(2) && !is_under_way(test); }));
  for (NodeId node = 1; node <= 4; ++node) CHECK(test.groups_of(node) == 4);
  const size_t fills = test.began.size();
  CHECK(fills == 8);
  test.run(60s);
  CHECK(test.began.size() == fills);
}

TEST_CASE("a node that is back after it was given up gets its share again") {
  TestStorages test(balanced());
  test.join_all(4);
  test.use_all("/f");
  test.nodes[2].beats = false;
  CHECK(test.run_until([&] { return test.groups_of(2) == 0 && test.whole(2); }));
  test.nodes[2].beats = true;
  CHECK(test.run_until([&] { return test.groups_of(2) == 4 && test.whole(2); }));
  CHECK(test.run_until([&] { return !is_under_way(test); }));
}

TEST_CASE("a node that was away for a moment has its share again without a copy") {
  for (const Duration away : {4000ms, 4100ms, 4200ms, 4300ms, 4400ms}) {
    TestStorages test(balanced());
    test.join_all(3);
    test.use("/f", 0, 4);
    test.nodes[2].beats = false;
    test.run(away);
    REQUIRE(test.map().nodes[1].state == NodeState::down);
    SetPool same;
    same.name = "default";
    REQUIRE(test.ask(same).ok());  // has groups without data placed anew
    test.run(300ms);
    const size_t kept = test.groups_of(2);
    test.nodes[2].beats = true;
    test.run(5s);
    CHECK(test.groups_of(2) > kept);
    CHECK(test.began.empty());
  }
}

TEST_CASE("nodes that differ by more than the limit are levelled by what they hold") {
  TestStorages test(balanced());
  test.join_all(4);
  test.use_all("/f");
  // Groups differ: what the first two nodes have is large.
  std::map<NodeId, uint64_t> used;
  for (const GroupView& group : test.map().groups) {
    const bool large = group.has_member(1);
    for (NodeId node = 1; node <= 4; ++node) {
      const uint64_t bytes = large ? 100'000 : 1'000;
      test.digests[{node, group.group}] = Digest{group.group, 1, bytes, 1, 1};
    }
  }
  const auto tell_used = [&] {
    for (NodeId node = 1; node <= 4; ++node) {
      uint64_t all = 0;
      for (const GroupView& group : test.map().groups) {
        if (group.holds(node)) all += test.digests[{node, group.group}].bytes;
      }
      used[node] = test.nodes[node].used = all;
    }
  };
  tell_used();
  const auto gap = [&] {
    uint64_t least = UINT64_MAX;
    uint64_t most = 0;
    for (const auto& [node, bytes] : used) {
      least = std::min(least, bytes);
      most = std::max(most, bytes);
    }
    return most - least;
  };
  REQUIRE(gap() > 200'000);
  CHECK(test.run_until([&] {
    tell_used();
    return gap() <= 110'000 && test.whole(2) && !is_under_way(test);
  }));
}

TEST_CASE("a paused rebalance copies nothing, and new nodes take new data all the same") {
  TestStorages test(balanced());
  test.join_all(2);
  test.use_all("/f");
  REQUIRE(test.ask(ControlTask{"rebalance", TaskAction::pause, 0, false}).ok());
  REQUIRE(test.join('3').ok());
  test.run(5s);
  CHECK(test.groups_of(3) > 0);
  CHECK(test.began.empty());
  REQUIRE(test.ask(ControlTask{"rebalance", TaskAction::resume, 0, false}).ok());
  CHECK(test.run_until([&] { return test.whole(2) && !is_under_way(test); }));
  CHECK(test.groups_of(3) >= 2);  // half of its share: nothing is uneven
}

TEST_CASE("a rebalance that is aborted ends the moves that it began, and begins no others") {
  TestStorages test(balanced());
  test.polls_needed = 1'000'000;  // no fill ends
  test.join_all(2);
  test.use_all("/f");
  REQUIRE(test.join('3').ok());
  REQUIRE(test.join('4').ok());
  REQUIRE(test.run_until([&] { return test.lacking_groups() > 0; }));
  REQUIRE(test.ask(ControlTask{"rebalance", TaskAction::abort, 0, false}).ok());
  test.run(1s);
  test.polls_needed = 2;
  CHECK(test.run_until([&] { return test.whole(2); }));
  const size_t fills = test.began.size();
  test.run(30s);
  CHECK(test.began.size() == fills);
  CHECK(is_under_way(test));  // it is listed, so that it can be resumed
}

TEST_CASE("when a rebalance has ended, the groups without data are in their places too") {
  TestStorages test(balanced());
  test.join_all(2);
  test.use("/f", 0, 4);
  for (GroupId group = 0; group < 4; ++group) {
    for (NodeId node = 1; node <= 4; ++node) {
      test.digests[{node, group}] = Digest{group, 1, 100'000, 1, 1};
    }
  }
  for (const char uuid : {'3', '4'}) REQUIRE(test.join(uuid).ok());
  REQUIRE(test.run_until([&] { return !test.began.empty(); }));
  REQUIRE(test.run_until([&] { return test.whole(2) && !is_under_way(test); }));
  for (NodeId node = 1; node <= 4; ++node) CHECK(test.groups_of(node) == 4);
}

TEST_SUITE_END();
