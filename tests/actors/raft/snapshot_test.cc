// When a member needs a snapshot, and when it must not take one.
#include <doctest/doctest.h>

#include "tests/actors/raft/group.h"

namespace dfs::raft {

TEST_SUITE("raft") {
  TEST_CASE("a member keeps its log when that has the last entry of an offered snapshot") {
    Group group;
    group.found(3);
    group.elect(1);
    const auto index = group.propose(1, "in the snapshot");
    REQUIRE(group.propose(1, "after the snapshot"));
    for (const MemberId id : {2, 3}) group.deliver(1, id);
    for (const MemberId id : {1, 1, 2, 2, 3, 3}) group.save(id);
    group.deliver(3, 1);
    REQUIRE(group.core(1).known_commit() > *index);
    REQUIRE(group.core(2).known_commit() < *index);
    InstallSnapshot offer;
    offer.group = group.settings.group;
    offer.from = 1;
    offer.to = 2;
    offer.term = offer.index_term = group.core(1).term();
    offer.index = *index;
    offer.members = make_members(3);
    group.receive(offer);
    CHECK_FALSE(group[2].installing);
    CHECK(group.core(2).log().last() == *index + 1);
  }

  TEST_CASE("a member whose probe was lost catches up although the log was cut meanwhile") {
    Group group;
    group.found(3);
    group.isolate(3);
    group.elect(1);
    for (int i = 0; i < 10; ++i) REQUIRE(group.propose(1, "missed"));
    group.run(200ms);
    const LogIndex last = group.core(1).log().last();
    group.flush_table(1);
    group.compact(1, last);
    group.heal();
    CHECK(group.run_until([&] { return group[3].table.applied >= last; }, 2s));
  }
}

}  // namespace dfs::raft
