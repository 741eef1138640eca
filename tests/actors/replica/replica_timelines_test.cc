// Members whose tables differ from that of their group.
#include <doctest/doctest.h>

#include "actors/replica/comparison.h"
#include "tests/actors/replica/members.h"

namespace dfs {

namespace {

// Member 1 has founded the group, and leads at first.
struct ComparedGroup : ReplicaGroup {
  ComparedGroup() : ReplicaGroup(3) {
    start(1, true);
    REQUIRE(ask("first") == "first is number 0");
    lone_disk = at(1).disk.copy([] { return uint64_t{0}; });
    lone_table = at(1).table;
    for (const MemberId id : {2, 3}) REQUIRE(join(id).ok());
    REQUIRE(run_until([&] { return voters() == 3 && equal(); }));
    run(1s);
  }

  void put_row(MemberId id, const std::string& key, const std::string& value) {
    Batch batch;
    batch.put(key, value);
    REQUIRE(at(id).table.write(batch, Durability::synced).ok());
  }
  void return_to_founding() {
    at(1).disk.return_to(*lone_disk, "/");
    at(1).table = lone_table;
  }
  bool has_same_rows() {
    return equal() && at(1).rows() == at(2).rows() && at(2).rows() == at(3).rows();
  }
  bool gives_up(MemberId id, Duration within = 20s) {
    return run_until([&] { return !at(id).lost_entries().empty(); }, within);
  }
  bool answers(MemberId id) {
    const auto may = std::make_shared<bool>();
    at(id).replica->read_anywhere([may](const Result<void>& allowed) { *may = allowed.ok(); });
    run(5ms);
    return *may;
  }

  std::unique_ptr<SimDisk> lone_disk;
  FailingTable lone_table;
};

}  // namespace

TEST_SUITE("replica") {
  TEST_CASE("members with the same table keep it") {
    ComparedGroup group;
    for (int change = 0; change < 30; ++change) {
      group.ask("a");
      group.run(400ms);
    }
    for (const MemberId id : {1, 2, 3}) CHECK(group.at(id).lost_entries().empty());
    CHECK(group.run_until([&] { return group.has_same_rows(); }));
  }

  TEST_CASE("a member with one other row gets the table of the majority, also if it leads") {
    for (const MemberId id : {1, 2}) {
      CAPTURE(id);
      ComparedGroup group;
      group.put_row(id, "stray", "row");
      REQUIRE(group.gives_up(id));
      CHECK(group.ask("next") == "next is number 1");
      CHECK(group.run_until([&] { return group.has_same_rows(); }));
      CHECK_FALSE(group.at(id).rows().contains("stray"));
      CHECK(group.at(3).lost_entries().empty());
    }
  }

  TEST_CASE("the comparison reaches a row behind the first range") {
    ComparedGroup group;
    const std::string value(TableComparison::kRangeBytesMax / 2, 'v');
    for (const MemberId id : {1, 2, 3}) {
      for (const char* key : {"k1", "k2", "k3", "k4"}) group.put_row(id, key, value);
    }
    group.put_row(3, "last", "row");
    CHECK(group.gives_up(3));
  }

  TEST_CASE("a member that applies an entry in another way is found within a second") {
    ComparedGroup group;
    group.put_row(3, "count", "7");
    group.ask("a");
    CHECK_FALSE(group.answers(3));
    CHECK(group.gives_up(3, 1s));
  }

  TEST_CASE("two members that differ answer nothing until the third decides") {
    for (const MemberId changed : {1, 2}) {
      CAPTURE(changed);
      ComparedGroup group;
      for (const MemberId id : {1, 2, 3}) group.at(id).kill();
      group.put_row(changed, "stray", "row");
      for (const MemberId id : {1, 2}) group.start(id);
      CHECK_FALSE(group.run_until([&] { return group.answers(1) || group.answers(2); }, 2s));
      for (const MemberId id : {1, 2}) CHECK(group.at(id).lost_entries().empty());
      group.start(3);
      CHECK(group.gives_up(changed));
      CHECK(group.ask("next") == "next is number 1");
      CHECK(group.run_until([&] { return group.has_same_rows(); }));
      CHECK_FALSE(group.at(changed).rows().contains("stray"));
    }
  }

  TEST_CASE("a member that has given up its table gives no vote, also after a restart") {
    ComparedGroup group;
    group.pass = [](MemberId, MemberId, Envelope& sent) {
      return sent.header.type != Type::InstallSnapshot;
    };
    group.put_row(3, "stray", "row");
    REQUIRE(group.gives_up(3));
    SUBCASE("it runs on") {}
    SUBCASE("it restarts") {
      group.at(3).kill();
      group.start(3);
    }
    group.at(1).kill();
    CHECK_FALSE(group.run_until([&] { return group.leader() != nullptr; }, 15s));
    CHECK_FALSE(group.answers(3));
    CHECK_FALSE(group.at(3).replica->staleness());
    group.pass = nullptr;
    group.start(1);
    CHECK(group.ask("next") == "next is number 1");
    CHECK(group.run_until([&] { return group.has_same_rows(); }));
  }

  TEST_CASE("a founder from the time when it was alone sets aside what it has acknowledged") {
    for (const int own_changes : {0, 1, 30}) {
      CAPTURE(own_changes);
      ComparedGroup group;
      group.at(1).kill();
      REQUIRE(group.ask("a") == "a is number 1");
      group.return_to_founding();
      group.pass = group.isolating(1);
      group.start(1);
      REQUIRE(group.run_until([&] { return group.at(1).replica->leading(); }));
      Names acknowledged = {"first"};
      for (int change = 0; change < own_changes; ++change) {
        group.at(1).ask(acknowledged.emplace_back("own"));
      }
      group.pass = nullptr;
      REQUIRE(group.gives_up(1));
      CHECK(group.at(1).lost_entries() == std::vector<Names>(1, acknowledged));
      CHECK(group.ask("b") == "b is number 2");
      CHECK(group.run_until([&] { return group.has_same_rows(); }));
      CHECK(group.at(1).entries() == Names{"first", "a", "b"});
    }
  }

  TEST_CASE("a killed member sets aside what a majority from the past has forgotten") {
    ComparedGroup group;
    std::vector<std::pair<std::unique_ptr<SimDisk>, FailingTable>> snapshots;
    for (const MemberId id : {1, 2, 3}) {
      snapshots.emplace_back(group.at(id).disk.copy([] { return uint64_t{0}; }),
                             group.at(id).table);
    }
    group.ask("a");
    group.run(300ms);
    group.ask("b");
    for (const MemberId id : {1, 2, 3}) {
      group.at(id).kill();
      if (id != 3) group.at(id).disk.return_to(*snapshots[id - 1].first, "/");
      group.at(id).table = snapshots[id - 1].second;  // no later row has reached the disk
    }
    for (const MemberId id : {1, 2}) group.start(id);
    REQUIRE(group.ask("c") == "c is number 1");
    group.start(3);
    REQUIRE(group.gives_up(3));
    CHECK(group.at(3).lost_entries() == std::vector<Names>{{"first", "a", "b"}});
    CHECK(group.run_until([&] { return group.has_same_rows(); }));
  }

  TEST_CASE("at most four tables wait for their rescue") {
    ComparedGroup group;
    for (size_t losses = 1; losses <= 5; ++losses) {
      group.ask("a");
      group.run(1s);
      group.at(3).replica->give_up_table("a test", 0);
      CHECK(group.run_until([&] { return !group.at(3).replica->has_given_up(); }, 5s) ==
            (losses < 5));
    }
    Head& head = group.at(3);
    const auto waiting = lost_tables(head.disk, head.settings.directory);
    REQUIRE(waiting->size() == 4);
    REQUIRE(retire_lost_table(head.disk, waiting->front(), false).ok());
    CHECK(group.run_until([&] { return !head.replica->has_given_up() && group.has_same_rows(); }));
  }
}

}  // namespace dfs
