// What the heads tell a mount of the past, and whom.
#include "actors/monitor/mounts/past_reads.h"

#include "tests/actors/monitor/past_walk.h"

namespace dfs {
namespace {

// /top/way/deep/f, which all may read.
struct PastOfMount : Past {
  PastOfMount() {
    raise_level();
    deep = make_dir("/top/way/deep", true)->ino;
    REQUIRE(put("/top/way/deep/f", "old").ok());
    file = stat("/top/way/deep/f")->ino;
    REQUIRE(ask(OpenMount{}).ok());
  }
  Moment keep(const std::string& name, const std::string& path = "/top") {
    REQUIRE(create_snapshot(name, path) == Code::ok);
    return {index};
  }
  // The names, each with a space behind it.
  std::string found_by(const Requester& asking, const FindSnapshots& request) {
    Rows rows(*table);
    const auto found = PastReads(rows, index, asking).find_snapshots(request);
    if (!found) return "refused";
    std::string names;
    for (const FoundSnapshot& each : found->snapshots) names += each.name + " ";
    return names;
  }
  Result<SliceList> read_as(const Requester& asking, const PastPlace& place) {
    Rows rows(*table);
    return PastReads(rows, index, asking).read_slices({place, {}, {0, 9}}, machine.cluster(), {});
  }

  Ino deep = 0;
  Ino file = 0;
};

}  // namespace

TEST_SUITE("monitor") {
  TEST_CASE("past reads: a directory has the snapshots that had a directory at its path") {
    PastOfMount machine;
    machine.keep("above");
    const Moment own = machine.keep("own", "/top/way/deep");
    const int64_t second = machine.time_ms / 1000;
    REQUIRE(machine.rename("/top/way/deep", "/top/moved") == Code::ok);
    machine.keep("without");
    const Ino successor = machine.make_dir("/top/way/deep")->ino;
    machine.keep("deleted");
    REQUIRE(machine.ask(DeleteSnapshot{"deleted"}).ok());
    const Requester all = superuser();
    CHECK(machine.found_by(all, {successor}) == "above own ");
    CHECK(machine.found_by(all, {machine.deep}) == "without ");
    CHECK(machine.found_by(all, {kRootIno}).empty());
    CHECK(machine.found_by(all, {.directory = successor, .name = "own"}) == "own ");
    CHECK(machine.found_by(all, {.directory = successor, .index = own.index}) == "own ");
    CHECK(machine.found_by(all, {.directory = successor, .second = second}) == "own ");
    CHECK(machine.found_by(all, {.directory = machine.deep, .name = "own"}).empty());
  }

  TEST_CASE("past reads: many snapshots come in pages") {
    PastOfMount machine;
    for (int i = 0; i < 201; ++i) machine.keep(std::to_string(i));
    Rows rows(*machine.table);
    const Requester all = superuser();
    const auto first = PastReads(rows, machine.index, all).find_snapshots({machine.deep});
    CHECK(first->snapshots.size() == 200);
    CHECK(machine.found_by(all, {.directory = machine.deep, .after = first->next}) == "200 ");
  }

  TEST_CASE("past reads: a way that was closed stays closed, also for who knows the number") {
    PastOfMount machine;
    REQUIRE(machine.give("/top/way", 0700, 0) == Code::ok);
    const Moment closed = machine.keep("closed");
    REQUIRE(machine.give("/top/way", 0755, 0) == Code::ok);
    const Moment open = machine.keep("open");
    REQUIRE(machine.give("/top/way/deep/f", 0600, 0) == Code::ok);
    const Moment secret = machine.keep("secret");

    const Requester ada = user(1000);
    CHECK(machine.found_by(ada, {machine.deep}) == "open secret ");
    CHECK(machine.read_as(ada, {open, "/top", machine.file})->info.size == 3);
    CHECK(machine.read_as(ada, {secret, "/top", machine.file}).code() == Code::denied);
    for (const char* top : {"/top", "/top/way/deep"}) {
      CHECK(machine.read_as(ada, {closed, top, machine.file}).code() == Code::denied);
    }

    // A mount for all users: its kernel checks only the rights from its root down.
    Requester trusted = ada;
    trusted.admin = true;
    CHECK(machine.found_by(trusted, {machine.deep, kRootIno, {true}}) == "open secret ");
    CHECK(machine.found_by(trusted, {machine.deep, machine.deep, {true}}) == "closed open secret ");
  }

  TEST_CASE("past reads: a ticket for one directory reaches nothing that was outside it") {
    PastOfMount machine;
    const Ino volume = machine.make_dir("/top/volume")->ino;
    const Moment then = machine.keep("all", "/");
    REQUIRE(machine.rename("/top/way", "/top/volume/way") == Code::ok);
    Requester narrow = superuser();
    narrow.below = "/top/volume";
    CHECK(machine.found_by(narrow, {volume}) == "all ");
    CHECK(machine.found_by(narrow, {machine.deep}).empty());
    CHECK(machine.found_by(narrow, {kRootIno}) == "refused");
    CHECK(machine.read_as(narrow, {then, "/top", machine.file}).code() == Code::denied);
    CHECK_FALSE(machine.read_as(narrow, {then, "/top/volume", machine.file}).ok());
  }

  TEST_CASE("past reads: a snapshot outlasts history, with hard links and without removed trees") {
    PastOfMount machine;
    const Ino top = machine.stat("/top")->ino;
    REQUIRE(machine.put("/outside", "linked").ok());
    REQUIRE(machine.ask(AddName{{kRootIno, "/outside"}, {top, "/second"}}).ok());
    const Moment with = machine.keep("with");
    REQUIRE(machine.remove("/top/way", true) == Code::ok);
    const Moment without = machine.keep("without");
    REQUIRE(machine.remove("/outside") == Code::ok);
    const Requester all = superuser();
    CHECK_FALSE(machine.read_as(all, {without, "/top", machine.file}).ok());
    machine.forget_everything();
    CHECK(machine.read_as(all, {with, "/top", machine.file})->info.size == 3);
    CHECK(machine.read_as(all, {with, "/top", top, "second"})->info.links == 2);
    REQUIRE(machine.ask(DeleteSnapshot{"with"}).ok());
    CHECK(machine.read_as(all, {with, "/top", machine.file}).code() == Code::expired);
  }

  TEST_CASE("past reads: the mount of a time that has not ended sees no later change") {
    PastOfMount machine;
    Rows rows(*machine.table);
    const Requester all = superuser();
    const auto opened = PastReads(rows, machine.index, all)
                            .open({"/top", of(machine.time_ms + 9000)}, machine.time_ms);
    CHECK(opened->at.index == machine.index);
    CHECK(opened->opened.read_only);
  }
}

}  // namespace dfs
