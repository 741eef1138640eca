// Feature levels: members of several versions, and which entries their log may have.
#include <doctest/doctest.h>

#include "tests/actors/raft/group.h"

namespace dfs::raft {
namespace {

struct Versions : Group {
  // Three members whose group has this level.
  explicit Versions(uint32_t level) {
    settings.level = level;
    found(3);
    elect(1);
    run(10s);
    REQUIRE(core(leader()).level() == level);
  }
  void upgrade(MemberId id, uint32_t level) {
    settings.level = level;
    restart(id);
    run(1s);
  }
};

}  // namespace

TEST_SUITE("raft") {
  TEST_CASE("the level rises when the last member has the new version") {
    Versions group(2);
    group.upgrade(1, 3);
    group.upgrade(2, 3);
    group.run(2s);
    // Only a leader of the new version could raise it too early.
    if (group.leader() == 3) REQUIRE(group.transfer(3, 1));
    group.run(20s);
    REQUIRE(group.leader() != 3);
    CHECK(group.core(group.leader()).level() == 2);
    group.upgrade(3, 3);
    group.run(1s);
    for (MemberId id = 1; id <= 3; ++id) CHECK(group.core(id).level() == 3);
  }

  TEST_CASE("the level waits for a member that is away") {
    Versions group(2);
    for (const MemberId id : {1, 2}) group.upgrade(id, 3);
    group.crash(3);
    group.run(20s);
    CHECK(group.core(group.leader()).level() == 2);
    group.settings.level = 3;
    group.start(3);
    group.run(1s);
    CHECK(group.core(group.leader()).level() == 3);
  }

  // Heads of the first release are replaced all at once.
  TEST_CASE("the first step waits for a member that is away, but not for long") {
    Versions group(1);
    for (const MemberId id : {1, 2, 3}) group.crash(id);
    group.settings.level = 2;
    for (const MemberId id : {1, 2}) group.start(id);
    REQUIRE(group.run_until([&] { return group.leader() != 0; }, 5s));
    group.run(1s);
    CHECK(group.core(group.leader()).level() == 1);
    group.run(10s);
    CHECK(group.core(group.leader()).level() == 2);
  }

  TEST_CASE("a member of an older version gets no vote") {
    Versions group(2);
    group.upgrade(3, 1);
    group.run(2s);
    const MemberId leads = group.leader();
    REQUIRE(leads != 3);
    const MemberId other = 3 - leads;
    group.isolate(leads);
    group.wake(3);
    group.run(100ms);
    CHECK(group.leader() != 3);
    REQUIRE(group.run_until([&] { return group.leader() == other; }, 10s));
    group.run(10s);
    CHECK(group.leader() == other);
  }

  TEST_CASE("nobody hands over to a member of an older version") {
    Versions group(2);
    group.upgrade(3, 1);
    group.run(2s);
    const MemberId leads = group.leader();
    REQUIRE(group.transfer(leads, 3).code() == Code::unsupported);
    group.run(2s);
    CHECK(group.leader() == leads);
  }
}

}  // namespace dfs::raft
