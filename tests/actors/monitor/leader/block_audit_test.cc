// When a node counts as complete although no other holder is.
#include "tests/actors/monitor/storages.h"

using namespace dfs;

TEST_SUITE_BEGIN("monitor");

TEST_CASE("audit: holders that have all lost a block are not complete while a file needs it") {
  for (const uint32_t replicas : {1U, 2U}) {
    MonitorSettings settings = TestStorages::small();
    settings.replicas = replicas;
    settings.history_retention = 1s;
    TestStorages test(settings);
    test.join_all(2);
    test.use("/f", 0, 1);
    test.bare = {1, 2};
    test.lose(1);
    test.lose(2);
    test.run(200s);
    CHECK(test.lacking_groups() == 1);
    CHECK(test.map().groups[0].lacking.size() == replicas);
    CHECK(test.ask(GetStatus())->reason.find("no node that is up has some blocks of group 0;") !=
          std::string::npos);
    REQUIRE(test.ask(Remove{"/f"}).ok());
    CHECK(test.run_until([&] { return test.ask(GetStatus())->health == "ok"; }));
  }
}

TEST_CASE("audit: a drain does not end when the new member could not get a block") {
  MonitorSettings settings = TestStorages::small();
  settings.replicas = 1;
  TestStorages test(settings);
  test.join_all(2);
  test.use_all("/f");
  const size_t had = test.groups_of(1);
  test.unreadable = 1;
  test.bare = {2};
  REQUIRE(test.ask(ChangeNode{1, NodeAction::drain}).ok());
  test.run(30s);
  CHECK(test.groups_of(1) == had);
}

TEST_CASE("audit: a source counts only if it says after the fill that it has lost nothing") {
  MonitorSettings settings = TestStorages::small();
  settings.replicas = 1;
  TestStorages test(settings);
  test.join_all(2);
  test.use_all("/f");
  test.lose(1);  // the heads know this one
  test.run(10s);
  const size_t had = test.groups_of(1);
  REQUIRE(had > 0);
  test.bare = {2};  // so only the word of the source can make node 2 complete
  size_t stay = had;
  SUBCASE("it has lost nothing") {
    stay = 0;
  }
  SUBCASE("it is too old to tell") {
    test.old = {1};
    stay = 0;
  }
  SUBCASE("no heartbeat has told of its loss") {
    test.untold_losses[1] = 1;
  }
  SUBCASE("it has started again and has not joined") {
    test.untold_starts = {1};
  }
  SUBCASE("it does not answer") {
    test.bus.on_sent = [pass_on = test.bus.on_sent](const FakeBus::Sent& sent) {
      if (sent.envelope.header.type != Type::GetDigests) pass_on(sent);
    };
  }
  REQUIRE(test.ask(ChangeNode{1, NodeAction::drain}).ok());
  test.run(30s);
  CHECK(test.groups_of(1) == stay);
}

TEST_CASE("audit: a node that has each block is complete while the other holder is down") {
  TestStorages test;
  test.join_all(2);
  for (int i = 0; i < 600; ++i) test.use("/f" + std::to_string(i), 0, 1);
  test.use_all("/last");
  test.nodes[2].beats = false;
  test.run(5s);
  test.bare = {1};
  test.intact = {0, 1, 2, 3, 4, 5, 6};
  test.lose(1);
  test.run(20s);
  CHECK(test.lacking_groups() == 1);
  CHECK(test.map().groups[7].lacks(1));
}

TEST_CASE("past: a node that joins again is complete only after it has compared") {
  TestStorages test;
  test.join_all(2);
  test.use_all("/f");
  REQUIRE(test.join('2').ok());
  for (const GroupView& group : test.map().groups) CHECK(group.lacks(2));
  CHECK(test.ask(GetStatus())->health == "degraded");
  CHECK(test.run_until([&] { return test.whole(2); }));
  CHECK(test.began.size() == 8);
}

TEST_CASE("past: nodes that all start with old disks are complete when the new ones are back") {
  TestStorages test;
  test.join_all(2);
  test.use_all("/f");
  test.bare = {1, 2};
  test.join_all(2);
  test.run(220s);
  CHECK(test.lacking_groups() == 8);
  test.bare.clear();
  REQUIRE(test.join('1').ok());
  CHECK(test.run_until([&] { return test.whole(2); }, 15s));
}

TEST_CASE("past: a node that returns to a snapshot with its memory compares, and stays up") {
  TestStorages test;
  test.join_all(2);
  test.use_all("/f");
  test.run(60s);
  test.nodes[2].sequence = 5;
  test.run(15s);
  CHECK(test.events("node-lacking").size() == 1);
  CHECK(test.began.size() == 8);
  CHECK(test.ask(GetStatus())->health == "ok");
}

TEST_SUITE_END();
