// When the members compute and apply entries.
#include <doctest/doctest.h>

#include "tests/actors/replica/members.h"

namespace dfs {

namespace {

// Head 1 leads, and its next heartbeat is far away. No member is on standby.
struct CalmGroup : ReplicaGroup {
  CalmGroup() : ReplicaGroup(3, [](ReplicaSettings& settings) { settings.standby_delay = 0ms; }) {
    gather();
    ask("first");
    REQUIRE(run_until([&] { return equal(); }));
  }
};

}  // namespace

TEST_SUITE("replica") {
  TEST_CASE("a leader computes an entry before its commit, and shows nothing of it") {
    CalmGroup group;
    Head& leader = group.at(1);
    const auto before = leader.rows();
    group.pass = group.isolating(1);
    const auto answer = leader.propose("early", 7);
    leader.propose("next", 8);
    group.run(20ms);
    CHECK(leader.journal.computed == Names{"first", "early"});
    CHECK(leader.journal.seen == Names{"first"});
    CHECK(leader.rows() == before);
    CHECK(answer->calls == 0);

    group.pass = {};
    REQUIRE(group.run_until([&] { return leader.entries().size() == 3 && group.equal(); }));
    CHECK(answer->outcome->body == "early is number 1");
    CHECK(leader.journal.computed == Names{"first", "early", "next"});
  }

  TEST_CASE("a prepared entry that another leader replaces leaves no trace") {
    CalmGroup group;
    group.pass = group.isolating(1);
    group.at(1).propose("lost", 7);
    group.run(5s);
    group.ask("kept");
    group.pass = {};
    REQUIRE(group.run_until([&] { return group.equal(); }));
    CHECK(group.at(1).entries() == Names{"first", "kept"});
    CHECK(group.at(1).journal.forgotten == 1);
  }

  TEST_CASE("an entry is computed again if its preparation could not read a row") {
    Head head;
    Preparation preparation(head.journal);
    const Command command{.index = 1, .term = 1, .type = Type::MakeDir, .body = "a", .client = {}};
    head.table.rot = FailingTable::Rot::unreadable;
    preparation.prepare(command, head.table);
    CHECK_FALSE(preparation.wants(command));
    head.table.rot = FailingTable::Rot::none;
    Batch batch;
    CHECK(preparation.apply(command, head.table, batch).body == "a is number 0");
  }

  TEST_CASE("a follower applies 8 entries at once, and the rest at the next heartbeat") {
    CalmGroup group;
    const Names& applied = group.at(2).journal.seen;
    for (int i = 0; i < 8; ++i) group.ask("gathered");
    CHECK(applied.size() == 1);
    group.ask("it tells the commit of the others");
    CHECK(applied.size() == 9);
    group.ask("last");
    group.run(100ms);
    CHECK(applied.size() == 11);
  }

  TEST_CASE("a follower applies what it has gathered when it misses its leader") {
    CalmGroup group;
    group.ask("gathered");
    group.ask("last");
    group.pass = [](MemberId, MemberId, Envelope&) { return false; };
    group.run(5s);
    CHECK(group.at(2).journal.seen == Names{"first", "gathered"});
  }
}

}  // namespace dfs
