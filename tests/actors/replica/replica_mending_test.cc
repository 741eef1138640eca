// Members whose tables are damaged, and members that take long to catch up.
#include <doctest/doctest.h>

#include <algorithm>

#include "actors/raft/raft.h"
#include "tests/actors/replica/members.h"

namespace dfs {

namespace {

void mend_and_keep_little(ReplicaSettings& settings) {
  settings.segment_bytes = 4096;
  settings.log_bytes_kept = 16 << 10;
  settings.snapshot_part_bytes = 8192;
  settings.starts_without_table = true;
}

// A group with some rows, whose log was cut. The first `count` of three heads vote.
struct WithRows : ReplicaGroup {
  explicit WithRows(MemberId count = 3) : ReplicaGroup(3, mend_and_keep_little) {
    start(1, true);
    for (MemberId id = 2; id <= count; ++id) REQUIRE(join(id).ok());
    REQUIRE(run_until([&] { return voters() == count; }));
    add_rows(100);
    REQUIRE(run_until([&] { return equal(); }));
  }
  void add_rows(size_t count) {
    for (size_t i = 0; i < count; ++i) {
      REQUIRE(ask(std::string(500, 'x'), ++asked).starts_with("xxx"));
    }
  }
  int restores(MemberId id) {
    return static_cast<int>(std::count(at(id).told.begin(), at(id).told.end(), "restored"));
  }
  void check_mended(MemberId id) {
    REQUIRE(run_until([&] { return !at(id).table.damage() && equal(); }));
    CHECK(at(id).rows() == leader()->rows());
    CHECK(at(id).entries().size() == asked);
  }
  void lose_snapshots() {
    pass = [](MemberId, MemberId, Envelope& envelope) {
      return envelope.header.type != Type::ReadSnapshotReply;
    };
  }

  uint64_t asked = 0;
};

}  // namespace

TEST_SUITE("replica") {
  TEST_CASE("a leader with a damaged table hands over, is reported, and gets a good table") {
    WithRows members;
    members.lose_snapshots();
    members.at(1).table.rot = FailingTable::Rot::found;
    REQUIRE(members.run_until(
        [&] { return members.leader() != nullptr && members.leader() != &members.at(1); }, 300ms));
    members.add_rows(5);
    CHECK(members.leader()->replica->status().heads.at(0).damaged == "a file has rotted");
    members.pass = nullptr;
    members.check_mended(1);
    members.run(1s);
    CHECK(members.leader()->replica->status().heads.at(0).damaged.empty());
    CHECK(members.restores(1) == 1);
  }

  TEST_CASE("a change that the leader cannot apply is applied once, by the others") {
    WithRows members;
    members.at(1).table.rot = FailingTable::Rot::unwritable;
    members.add_rows(1);
    members.check_mended(1);
  }

  TEST_CASE("a member keeps its log and counts for the majority while it waits for a table") {
    WithRows members;
    members.lose_snapshots();
    members.at(2).kill();
    members.at(2).table.rot = FailingTable::Rot::unreadable;
    members.start(2);
    members.at(3).kill();
    members.add_rows(20);
    // Now it has the longest log. It must be elected to pass that on.
    members.at(1).kill();
    members.pass = nullptr;
    members.start(3);
    REQUIRE(members.run_until([&] { return members.leader() == &members.at(3); }));
    members.start(1);
    members.check_mended(2);
  }

  TEST_CASE("a member without a table that is behind the log gets table and log") {
    WithRows members;
    members.at(2).kill();
    members.run(2s);
    members.add_rows(200);
    members.at(2).table.rot = FailingTable::Rot::unreadable;
    members.start(2);
    members.check_mended(2);
  }

  TEST_CASE("a damaged table goes to no other member") {
    WithRows members;
    for (MemberId id = 1; id <= 3; ++id) members.at(id).table.rot = FailingTable::Rot::found;
    members.run(40s);
    members.add_rows(5);
    CHECK(members.run_until([&] { return members.equal(); }));
    for (MemberId id = 1; id <= 3; ++id) CHECK(members.restores(id) == 0);
  }

  TEST_CASE("the only member does not start without its table") {
    WithRows members(1);
    members.at(1).kill();
    members.at(1).table.rot = FailingTable::Rot::unreadable;
    CHECK(members.at(1).start().code() == Code::corrupt);
  }

  TEST_CASE("a slow snapshot is fetched once, although the log grows far beyond its size") {
    WithRows members(2);
    bool flows = false;
    members.pass = [&](MemberId, MemberId, Envelope& envelope) {
      return envelope.header.type != Type::ReadSnapshotReply || flows;
    };
    REQUIRE(members.join(3).ok());
    members.run(1s);
    const LogIndex before = members.at(1).replica->applied();
    members.add_rows(600);
    CHECK(members.at(1).replica->core()->log().first() <= before + 1);
    flows = true;
    REQUIRE(members.run_until([&] { return members.voters() == 3 && members.equal(); }));
    CHECK(members.restores(3) == 1);
    members.run(30s);
    members.add_rows(30);
    CHECK(members.at(1).replica->status().log_bytes < 64 << 10);
  }

  TEST_CASE("no snapshot waits on the leader's disk for a member that is away") {
    WithRows members;
    members.at(3).kill();
    members.run(2s);
    members.add_rows(200);
    members.run(15s);
    CHECK(members.at(1).disk.list("/log/snapshots")->empty());
  }

  TEST_CASE("a snapshot may have more files than a message can name") {
    WithRows members(2);
    for (MemberId id = 1; id <= 2; ++id) members.at(id).table.further_files = kBatchMax;
    REQUIRE(members.join(3).ok());
    REQUIRE(members.run_until([&] { return members.voters() == 3 && members.equal(); }));
    CHECK(members.at(3).table.restored_files == kBatchMax + 1);
  }

  TEST_CASE("a full disk shortens the log") {
    Head head;
    head.settings.segment_bytes = 16 << 10;
    head.settings.room_bytes = 1 << 20;
    head.disk.capacity_bytes = 64 << 20;
    REQUIRE(head.start().ok());
    for (uint64_t i = 1; i <= 100; ++i) head.ask(std::string(5000, 'x'), i);
    REQUIRE(head.replica->status().log_bytes > 500'000);
    head.disk.capacity_bytes = head.disk.used_bytes();
    head.bus.advance(3s);
    CHECK(head.replica->status().log_bytes < 64 << 10);
  }

  TEST_CASE("what an earlier version left of snapshots beside the directory is removed") {
    Head head;
    REQUIRE(head.disk.make_directories("/log.snapshots/received-7").ok());
    REQUIRE(head.start().ok());
    CHECK(!*head.disk.exists("/log.snapshots"));
  }
}

}  // namespace dfs
