// When the leader repeats a fill that failed.
#include "tests/actors/monitor/storages.h"

using namespace dfs;

TEST_SUITE_BEGIN("monitor");

TEST_CASE("a fill that fails is tried again after longer and longer pauses, and tasks say why") {
  TestStorages test;
  test.join_all(2);
  test.use_all("/f");
  test.failing.insert(2);
  test.lose(2);
  test.run(60s);
  for (const auto& [key, filling] : test.fillings) {
    CHECK(filling.polls >= 3);
    CHECK(filling.polls <= 7);
  }
  const auto tasks = test.tasks();
  REQUIRE(!tasks.empty());
  CHECK(tasks[0].id == "repair");
  CHECK(tasks[0].text.find("on storage/2 waits and is tried again: its disk is gone") !=
        std::string::npos);
  test.failing.clear();
  CHECK(test.run_until([&] { return test.whole(2); }));
}

TEST_CASE("a fill that failed goes on as soon as its source has fewer damaged blocks") {
  TestStorages test;
  test.join_all(2);
  test.use_all("/f");
  test.nodes[1].blocks_bad = 1;
  test.failing.insert(2);
  test.lose(2);
  test.run(120s);
  test.failing.clear();
  REQUIRE_FALSE(test.run_until([&] { return test.whole(2); }, 20s));
  test.nodes[1].blocks_bad = 0;
  CHECK(test.run_until([&] { return test.whole(2); }, 20s));
}

TEST_SUITE_END();
