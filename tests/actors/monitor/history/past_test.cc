// What was: reads at a moment of the past, copies of now and then, and what must be kept for them.
#include <set>

#include "tests/actors/monitor/past_walk.h"
#include "tests/histories.h"

using namespace dfs;

TEST_SUITE_BEGIN("monitor");

TEST_CASE("random changes are seen at random moments as a simple model remembers them") {
  for (uint64_t seed = 1; seed <= histories(5); ++seed) {
    CAPTURE(seed);
    PastWalk walk(seed);
    for (uint64_t i = 0; i < histories(20'000); ++i) {
      walk.step();
      walk.look(false);
      if (i % 100 == 99) walk.look(true);
      if (i % 100 == 50) walk.look_too_early();
      if (i % 4 == 0) walk.look_at_snapshot(i % 100 == 0);
    }
    walk.delete_snapshots();
    walk.machine.forget_everything();
    CHECK(walk.machine.live() == 0);
  }
}

TEST_CASE("snapshots from before the index and in it keep all that a simple model remembers") {
  for (const bool names : {false, true}) {
    CAPTURE(names);
    PastWalk walk(names ? 7 : 8);
    for (uint64_t i = 0; i < histories(20'000); ++i) {
      if (i == 300) walk.upgrade(names);
      walk.step();
      if (i % 2 == 0) walk.look_at_snapshot(i % 20 == 0);
    }
    walk.delete_snapshots();
    walk.machine.forget_everything();
    CHECK(walk.machine.live() == 0);
  }
}

TEST_CASE("a moment before the cluster, or still to come, is refused and says why") {
  Past machine;
  REQUIRE(machine.put("/f", "one").ok());
  CHECK(machine.stat_at(after(machine.index), "/f").ok());
  const auto early = machine.stat_at(of(1), "/");
  CHECK(early.code() == Code::expired);
  const auto late = machine.stat_at(after(machine.index + 1), "/f");
  REQUIRE(late.code() == Code::invalid);
  CHECK(late.error().cause.at("last") == std::to_string(machine.index));
  // A clock may be ahead of the last entry.
  CHECK(machine.stat_at(of(machine.time_ms + 3'600'000), "/f").ok());
}

TEST_CASE("of what was forgotten nothing is told, by entry or by time") {
  Past machine;
  REQUIRE(machine.put("/f", "one").ok());
  const LogIndex first = machine.index;
  const int64_t first_ms = machine.time_ms;
  REQUIRE(machine.put("/f", "two").ok());
  const LogIndex second = machine.index;
  const int64_t second_ms = machine.time_ms;
  CHECK(machine.open_at(after(first), "/f")->content.bytes == "one");
  while (machine.expire(second_ms + 1).more) {
  }
  const auto by_entry = machine.stat_at(after(first), "/f");
  REQUIRE(by_entry.code() == Code::expired);
  CHECK(by_entry.error().cause.at("kept_since") == std::to_string(second));
  CHECK(machine.stat_at(of(first_ms), "/f").code() == Code::expired);
  CHECK(machine.open_at(after(second), "/f")->content.bytes == "two");
  CHECK(machine.open_at(of(second_ms), "/f")->content.bytes == "two");
}

TEST_CASE("a long directory is listed as it was, in the right order, page by page") {
  Past machine;
  REQUIRE(machine.make_dir("/d").ok());
  for (int i = 0; i < 1500; ++i) REQUIRE(machine.put("/d/" + std::to_string(i), "x").ok());
  const Moment full = after(machine.index);
  for (int i = 0; i < 1500; i += 2) REQUIRE(machine.remove("/d/" + std::to_string(i)) == Code::ok);
  for (int i = 1500; i < 2000; ++i) REQUIRE(machine.put("/d/" + std::to_string(i), "x").ok());
  REQUIRE(machine.remove("/d", true) == Code::ok);
  machine.prune();
  std::set<std::string> names;
  std::string behind;
  for (bool more = true; more;) {
    const auto page = machine.list_at(full, "/d", behind, 700);
    REQUIRE(page.ok());
    REQUIRE(page->entries.size() <= 700);
    for (const ListEntry& entry : page->entries) {
      REQUIRE(entry.name > behind);
      REQUIRE(entry.info.size == 1);
      names.insert(entry.name);
      behind = entry.name;
    }
    more = page->more;
  }
  CHECK(names.size() == 1500);
  CHECK(names.contains("0"));
  CHECK_FALSE(names.contains("1500"));
}

TEST_CASE("an object lives for as long as any file or former version names it") {
  Past machine;
  REQUIRE(machine.put_block("/a", 0, {1}).ok());
  const ObjectId object = machine.open("/a")->info.object;
  const auto copied = machine.copy("/a", "/b");
  REQUIRE(copied.ok());
  CHECK(copied->created);
  CHECK(copied->size == kBlockBytesMin);
  CHECK(machine.open("/b")->info.object == object);
  CHECK(machine.live() == 1);  // counted once
  const auto forget_all = [&] {
    while (machine.expire(INT64_MAX).more) {
    }
  };
  CHECK(machine.remove("/a") == Code::ok);
  forget_all();
  CHECK(machine.lives(object));
  // Away and back again: the former version and the new one are two reasons.
  const Moment first = after(machine.index);
  REQUIRE(machine.put("/b", "else").ok());
  REQUIRE(machine.copy("/b", "/b", first).ok());
  CHECK(machine.stat("/b")->version == 3);
  forget_all();
  CHECK(machine.lives(object));
  // The same again is one reason still.
  REQUIRE(machine.copy("/b", "/b").ok());
  forget_all();
  CHECK(machine.lives(object));
  CHECK(machine.remove("/b") == Code::ok);
  CHECK(machine.lives(object));
  forget_all();
  CHECK_FALSE(machine.lives(object));
  CHECK(machine.live() == 0);
}

TEST_CASE("history tells what a name stood for, and until when") {
  Past machine;
  REQUIRE(machine.put("/f", "one").ok());
  const LogIndex made = machine.index;
  REQUIRE(machine.put("/f", "two").ok());
  const LogIndex second = machine.index;
  SetAttributes mode;
  mode.path = "/f";
  mode.set_mode = true;
  mode.mode = 0600;
  REQUIRE(machine.ask(mode).ok());
  const LogIndex third = machine.index;
  REQUIRE(machine.rename("/f", "/g") == Code::ok);
  const LogIndex gone = machine.index;
  REQUIRE(machine.put("/f", "other").ok());
  const LogIndex again = machine.index;

  auto list = machine.history("/f");
  REQUIRE(list.ok());
  REQUIRE(list->versions.size() == 4);
  const auto& versions = list->versions;
  CHECK(versions[0].since == made);
  CHECK(versions[0].until == second);
  CHECK(versions[1].since == second);
  CHECK(versions[1].info.version == 2);
  CHECK(versions[1].until == third);
  CHECK(versions[2].info.mode == 0600);
  CHECK(versions[2].until == gone);
  CHECK(versions[3].since == again);
  CHECK(versions[3].until == 0);
  CHECK(versions[3].info.ino != versions[0].info.ino);
  CHECK_FALSE(list->more);

  // In pages of any size it is the same.
  std::vector<LogIndex> since;
  LogIndex behind = 0;
  for (bool more = true; more;) {
    const auto page = machine.history("/f", behind, 1);
    REQUIRE(page.ok());
    REQUIRE(page->versions.size() <= 1);
    for (const PastVersion& version : page->versions) since.push_back(behind = version.since);
    more = page->more;
  }
  CHECK(since == std::vector<LogIndex>{made, second, third, again});

  // Under its other name it has what came with it, from then on.
  list = machine.history("/g");
  REQUIRE(list->versions.size() == 1);
  CHECK(list->versions[0].since == gone);
  CHECK(list->versions[0].info.version == 2);
  CHECK(machine.history("/none").code() == Code::not_found);
}

TEST_CASE(
    "the history of what is in a removed directory is told as of a moment when it was there") {
  Past machine;
  REQUIRE(machine.make_dir("/d").ok());
  REQUIRE(machine.put("/d/f", "one").ok());
  const LogIndex made = machine.index;
  REQUIRE(machine.remove("/d", true) == Code::ok);
  const LogIndex gone = machine.index;
  CHECK(machine.history("/d/f").code() == Code::not_found);
  for (const bool pruned : {false, true}) {
    if (pruned) machine.prune();
    const auto directory = machine.history("/d");
    REQUIRE(directory.ok());
    REQUIRE(directory->versions.size() == 1);
    CHECK(directory->versions[0].until == gone);
    const auto file = machine.history("/d/f", 0, 10, after(gone - 1));
    REQUIRE(file.ok());
    REQUIRE(file->versions.size() == 1);
    CHECK(file->versions[0].since == made);
    if (pruned) CHECK(file->versions[0].until == gone);
  }
}

TEST_CASE("who may not read the source, or write the target, copies nothing") {
  Past machine;
  REQUIRE(machine.make_dir("/d").ok());
  REQUIRE(machine.put("/d/f", "secret").ok());
  SetAttributes mode;
  mode.path = "/d/f";
  mode.set_mode = true;
  mode.mode = 0600;
  REQUIRE(machine.ask(mode).ok());
  const Moment now = after(machine.index);
  REQUIRE(machine.make_dir("/open").ok());
  mode.path = "/open";
  mode.mode = 0777;
  REQUIRE(machine.ask(mode).ok());
  Requester user;
  user.uid = 1000;
  user.gid = 1000;
  user.user = "u";
  machine.who = user;
  CHECK(machine.copy("/d/f", "/open/f").code() == Code::denied);
  CHECK(machine.copy("/d/f", "/open/f", now).code() == Code::denied);
  REQUIRE(machine.put("/open/own", "mine").ok());
  CHECK(machine.copy("/open/own", "/d/own").code() == Code::denied);
  REQUIRE(machine.copy("/open/own", "/open/copy").ok());
  CHECK(machine.stat("/open/copy")->uid == 1000);
  // A ticket for a directory reads and writes nothing else, in the past neither.
  machine.who->below = "/open";
  CHECK(machine.copy("/d/f", "/open/f").code() == Code::denied);
  CHECK(machine.copy("/open/own", "/other").code() == Code::denied);
  machine.who->read_only = true;
  CHECK(machine.copy("/open/own", "/open/third").code() == Code::denied);
}

TEST_SUITE_END();
