// Repairs that do not fit, nodes that return, and work that waits.
#include "tests/actors/monitor/storages.h"

using namespace dfs;

namespace {

// Three nodes with data in all groups.
struct ThreeNodes : TestStorages {
  explicit ThreeNodes(uint32_t balance_percent = 0, uint32_t groups = 8)
      : TestStorages(with(balance_percent, groups)) {
    join_all(3);
    use_all("/f");
    store();
  }
  static MonitorSettings with(uint32_t balance_percent, uint32_t groups) {
    MonitorSettings out = small();
    out.balance_percent = balance_percent;
    out.groups = groups;
    return out;
  }
  // Each member has the blocks of its groups from now on.
  void store() {
    for (const GroupView& group : map().groups) {
      for (const NodeId node : group.members) {
        digests[{node, group.group}] = Digest{group.group, 5, 10'000, 1, 2};
      }
    }
  }
  void lose_third_without_room() {
    cramped = {1, 2};
    nodes[1].used = nodes[2].used = 900'000;
    nodes[3].beats = false;
    run(150s);
    REQUIRE(lacking_groups() > 0);
  }
};

}  // namespace

TEST_SUITE_BEGIN("monitor");

TEST_CASE("room: a repair says what it lacks, and goes on as soon as space is freed") {
  ThreeNodes test;
  test.lose_third_without_room();
  CHECK(test.tasks().at(0).trouble.starts_with("it lacks room for about "));
  CHECK(test.ask(GetStatus())->reason.find(" KiB on storage/") != std::string::npos);
  const Epoch epoch = test.map().epoch;
  test.run(70s);
  CHECK(test.map().epoch == epoch);
  test.cramped.clear();
  test.nodes[1].used = test.nodes[2].used = 500'000;
  CHECK(test.run_until([&] { return test.whole(2); }, 10s));
}

TEST_CASE("room: after a long wait for room, one other failure delays a repair only briefly") {
  ThreeNodes test;
  test.lose_third_without_room();
  test.cramped.clear();
  test.failing = {1, 2};
  test.nodes[1].used = test.nodes[2].used = 500'000;
  test.run(2s);
  test.failing.clear();
  CHECK(test.run_until([&] { return test.whole(2); }, 15s));
}

TEST_CASE("room: a repair goes on if space is freed before its node reports the lack") {
  ThreeNodes test;
  test.lose_third_without_room();
  test.cramped.clear();
  test.polls_needed = 100'000;
  test.nodes[1].used = test.nodes[2].used = 880'000;
  test.run(2s);
  test.nodes[1].used = test.nodes[2].used = 500'000;
  test.run(2s);
  for (const auto& [key, filling] : test.fillings) test.cramped_once.insert(key);
  test.polls_needed = 2;
  CHECK(test.run_until([&] { return test.whole(2); }, 15s));
}

TEST_CASE("room: a repair names no amount if the node seems to have all of it") {
  ThreeNodes test;
  for (const GroupView& group : test.map().groups) {
    for (const NodeId node : {1, 2}) test.digests[{node, group.group}] = {group.group, 5, 10'000};
  }
  test.lose_third_without_room();
  CHECK(test.tasks().at(0).trouble.starts_with("it lacks room on storage/"));
}

TEST_CASE("room: a node that returns takes its places back, under a new leader too") {
  for (const bool new_leader : {false, true}) {
    ThreeNodes test;
    const size_t had = test.groups_of(3);
    test.lose_third_without_room();
    if (new_leader) test.restart();
    REQUIRE(test.join('3').ok());
    CHECK(test.run_until([&] { return test.whole(2); }, 20s));
    CHECK(test.groups_of(3) == had);
  }
}

TEST_CASE("room: a node that returns during a slow repair takes its places back") {
  ThreeNodes test;
  const auto places = [&] {
    return std::ranges::count_if(test.map().groups,
                                 [](const GroupView& group) { return group.has_member(3); });
  };
  const auto had = places();
  test.polls_needed = 100'000;
  test.nodes[3].beats = false;
  test.run(150s);
  REQUIRE(places() == 0);
  REQUIRE(test.join('3').ok());
  CHECK(test.run_until([&] { return places() == had; }, 20s));
}

TEST_CASE("room: a node that returns after the repair gets groups whose blocks it still has") {
  ThreeNodes test(10, 32);
  const size_t had = test.groups_of(3);
  test.nodes[3].beats = false;
  REQUIRE(test.run_until([&] { return test.groups_of(3) == 0; }));
  test.store();
  test.began.clear();
  test.nodes[3].beats = true;
  test.run(30s);
  CHECK(test.whole(2));
  CHECK(test.groups_of(3) + 1 >= had);
  for (const auto& fill : test.began) CHECK(test.digests.contains({fill.first, fill.second.group}));
}

TEST_CASE("room: a new node takes the copies that wait, even while the rebalance is off") {
  ThreeNodes test;
  test.lose_third_without_room();
  REQUIRE(test.join('4').ok());
  CHECK(test.run_until([&] { return test.whole(2) && test.groups_of(3) == 0; }, 20s));
}

TEST_CASE("room: moves to a node that takes nothing keep no other node from its share") {
  ThreeNodes test(10, 64);
  test.failing.insert(4);
  REQUIRE(test.join('4').ok());
  test.run(30s);
  REQUIRE(test.join('5').ok());
  test.run(60s);
  CHECK(test.groups_of(4) > 20);  // more than all places of a rebalance
  CHECK(test.groups_of(5) >= 12);
}

TEST_CASE("room: a paused drain keeps no other drain from its work") {
  TestStorages test(ThreeNodes::with(0, 64));
  test.join_all(4);
  test.use_all("/f");
  test.polls_needed = 1000;
  REQUIRE(test.ask(ChangeNode{1, NodeAction::drain}).ok());
  test.run(3s);
  REQUIRE(test.ask(ControlTask{"drain/1", TaskAction::pause, 0, false}).ok());
  test.run(1s);
  test.polls_needed = 2;
  REQUIRE(test.ask(ChangeNode{2, NodeAction::drain}).ok());
  test.run(60s);
  for (const GroupView& group : test.map().groups) CHECK(!group.has_member(2));
}

TEST_CASE("room: a pool goes back to fewer copies evenly, and copies nothing") {
  ThreeNodes test;
  REQUIRE(test.ask(SetPool{"default", false, 3, 2, 0}).ok());
  REQUIRE(test.run_until([&] { return test.whole(3); }));
  test.began.clear();
  REQUIRE(test.ask(SetPool{"default", false, 1, 0, 0}).ok());
  CHECK(test.map().pools[0].min_copies == 1);
  CHECK(test.run_until([&] { return test.whole(1); }));
  CHECK(test.began.empty());
  for (NodeId node = 1; node <= 3; ++node) CHECK(test.groups_of(node) >= 2);
}

TEST_CASE("room: with fewer copies a pool does without its dead node") {
  ThreeNodes test;
  REQUIRE(test.ask(SetPool{"default", false, 3, 0, 0}).ok());
  REQUIRE(test.run_until([&] { return test.whole(3); }));
  test.nodes[2].beats = false;
  test.run(20s);
  REQUIRE(test.ask(SetPool{"default", false, 2, 0, 0}).ok());
  CHECK(test.run_until([&] { return test.whole(2); }));
  REQUIRE(test.ask(ChangeNode{2, NodeAction::remove}).ok());
  CHECK(test.ask(GetStatus())->health == "ok");
}

TEST_CASE("room: with fewer copies a node that has just died keeps no only copy") {
  ThreeNodes test;
  test.nodes[2].beats = false;
  REQUIRE(test.ask(SetPool{"default", false, 1, 0, 0}).ok());
  CHECK(test.run_until([&] { return test.whole(1) && test.groups_of(2) == 0; }));
}

TEST_SUITE_END();
