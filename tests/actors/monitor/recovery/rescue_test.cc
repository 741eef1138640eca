// What a lost table has changed, and what the living cluster makes of it.
#include <doctest/doctest.h>

#include "actors/monitor/rescue/lost_walk.h"
#include "actors/monitor/rescue/operations.h"
#include "messages/snapshots.h"
#include "tests/actors/monitor/machine.h"

namespace dfs {
namespace {

// Both have the same entries at first.
struct TwoTimelines {
  TwoTimelines() {
    for (TestMachine* each : {&living, &lost}) {
      REQUIRE(each->tell(ChangeMembers{{Member{1, "", "", ""}}, 1, kFeatureLevel}).ok());
      REQUIRE(each->make_dir("/team").ok());
      REQUIRE(each->give("/team", 0777, 0) == Code::ok);
      REQUIRE(each->put("/team/old", "old").ok());
    }
    fork = lost.index;
  }

  // The paths that the living cluster lacks. It gets empty files for them.
  std::vector<std::string> rescue() {
    std::vector<std::string> paths;
    for (rescue::LostWalk walk(fork); !walk.has_ended();) {
      const auto page = walk.next(*lost.table);
      REQUIRE(page.ok());
      for (const rescue::ChangedFile& each : *page) {
        Rows rows(*living.table);
        if (rescue::compare_rescue(rows, {{each.file.content}})->has_until[0] != 0) continue;
        REQUIRE(living.ask(CommitRescue{.file = each.file, .until = kWholeFile}).ok());
        paths.push_back(each.file.path);
      }
    }
    return paths;
  }

  TestMachine living;
  TestMachine lost;
  LogIndex fork = 0;
};

using Paths = std::vector<std::string>;

}  // namespace

TEST_SUITE("monitor") {
  TEST_CASE("a rescue brings new content once, and leaves out what has only been renamed") {
    TwoTimelines both;
    REQUIRE(both.lost.rename("/team/old", "/team/renamed") == Code::ok);
    REQUIRE(both.lost.put("/team/new", "lost").ok());
    REQUIRE(both.lost.ask(MakeLink{"/team/link", "new"}).ok());
    // The same inode, size and time.
    REQUIRE(both.living.remove("/team/old") == Code::ok);
    REQUIRE(both.living.put("/team/new", "here").ok());
    CHECK(both.rescue() == Paths{"/team/link", "/team/new"});
    CHECK(both.rescue().empty());
    CHECK(both.living.names("/lost+found/uid-0/team") == Paths{"link", "new"});
    CHECK(both.living.names("/team") == Paths{"new"});
  }

  TEST_CASE("a rescue brings what only a snapshot of the lost timeline keeps") {
    TwoTimelines both;
    REQUIRE(both.lost.make_dir("/team/deep").ok());
    for (const char* path : {"/team/deep/removed", "/team/changed", "/outside"}) {
      REQUIRE(both.lost.put(path, "first").ok());
    }
    REQUIRE(both.lost.ask(CreateSnapshot{"monday", "/team"}).ok());
    REQUIRE(both.lost.put("/team/changed", "second").ok());
    REQUIRE(both.lost.put("/team/changed", "third").ok());
    for (const char* path : {"/team/deep/removed", "/team/old", "/outside"}) {
      REQUIRE(both.lost.remove(path) == Code::ok);
    }
    CHECK(both.rescue() == Paths{"/team/changed", "/team/deep/removed", "/team/changed"});
    CHECK(both.living.names("/lost+found/uid-0/team") == Paths{"changed", "changed.2", "deep"});
  }

  TEST_CASE("a rescue finds more files than one page has") {
    TwoTimelines both;
    for (size_t i = 0; i <= 2 * kRescueBatchMax; ++i) {
      REQUIRE(both.lost.put("/team/" + std::to_string(i), "x").ok());
    }
    CHECK(both.rescue().size() == 2 * kRescueBatchMax + 1);
  }

  TEST_CASE("only its owner reaches a rescued file, and it replaces none") {
    TwoTimelines both;
    both.lost.who = user(1001);
    for (const char* content : {"one", "two"}) {
      REQUIRE(both.lost.put_given("/team/file", content, 04777, 7).ok());
      REQUIRE(both.rescue().size() == 1);
    }
    both.living.who = user(1001);
    CHECK(both.living.names("/lost+found/uid-1001/team") == Paths{"file", "file.2"});
    CHECK(both.living.stat("/lost+found/uid-1001/team/file")->mode == 0700);
    CHECK(both.living.list("/lost+found").code() == Code::denied);
    both.living.who = user(1002);
    CHECK(both.living.stat("/lost+found/uid-1001/team/file").code() == Code::denied);
  }

  TEST_CASE("a rescued file keeps the extended attributes that give no rights") {
    TwoTimelines both;
    REQUIRE(both.lost.put("/file", "x").ok());
    for (const char* name : {"user.colour", "user.s3.grants"}) {
      REQUIRE(both.lost.ask(SetXattr{.path = "/file", .name = name, .value = {"value"}}).ok());
    }
    both.rescue();
    const Ino ino = both.living.stat("/lost+found/uid-0/file")->ino;
    const auto row = Rows(*both.living.table).require<XattrRow>(keys::xattrs(ino));
    REQUIRE(row->xattrs.size() == 1);
    CHECK(row->xattrs[0].name == "user.colour");
  }

  TEST_CASE("a rescue does not use a /lost+found that others can change") {
    TwoTimelines both;
    REQUIRE(both.living.make_dir("/lost+found").ok());
    REQUIRE(both.living.give("/lost+found", 0777, 0) == Code::ok);
    REQUIRE(both.lost.put("/file", "x").ok());
    both.rescue();
    CHECK(both.living.names("/lost+found").empty());
    CHECK(both.living.names("/lost+found.2/uid-0") == Paths{"file"});
  }

  TEST_CASE("the health tells of the last rescues for seven days") {
    TwoTimelines both;
    for (uint64_t number = 0; number <= rescue::kRescuesKept; ++number) {
      REQUIRE(both.living.ask(NoteRescue{number, 2, "a test"}).ok());
    }
    Rows rows(*both.living.table);
    CHECK(rescue::rescue_symptoms(rows, both.living.time_ms)->size() == rescue::kRescuesKept);
    CHECK(rescue::rescue_symptoms(rows, both.living.time_ms + 7 * 86'400'000LL)->empty());
  }
}

}  // namespace dfs
