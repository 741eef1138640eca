// Snapshots of directories, and directories that say how long former content is kept.
#include "actors/monitor/history/operations.h"
#include "tests/actors/monitor/past_walk.h"

using namespace dfs;

namespace {

size_t rows_of(Past& machine, char kind) {
  size_t count = 0;
  const std::string prefix(1, kind);
  REQUIRE(machine.table
              ->scan(prefix, after_prefix(prefix),
                     [&](auto, auto) {
                       ++count;
                       return true;
                     })
              .ok());
  return count;
}

std::vector<std::string> snapshots_of(Past& machine) {
  Rows rows(*machine.table);
  std::vector<std::string> names;
  ListSnapshots request;
  do {
    const auto page = list_snapshots(rows, request, machine.index, machine.asker());
    REQUIRE(page.ok());
    for (const SnapshotView& each : page->snapshots) names.push_back(each.name);
    request.after = page->next;
  } while (request.after != 0);
  return names;
}

}  // namespace

TEST_SUITE_BEGIN("monitor");

TEST_CASE("a snapshot of any tree is a few rows, and keeps what was there until it is deleted") {
  Past machine;
  REQUIRE(machine.make_dir("/kept/deep", true).ok());
  REQUIRE(machine.make_dir("/other").ok());
  for (int i = 0; i < 300; ++i) REQUIRE(machine.put("/kept/" + std::to_string(i), "x").ok());
  REQUIRE(machine.put_block("/kept/deep/f", 0, {1}).ok());
  REQUIRE(machine.put_block("/other/f", 0, {1}).ok());
  const ObjectId kept = machine.open("/kept/deep/f")->info.object;
  const ObjectId other = machine.open("/other/f")->info.object;
  REQUIRE(machine.create_snapshot("monday", "/kept") == Code::ok);
  CHECK(machine.changes <= 4);  // two rows, an event and its place
  CHECK(machine.create_snapshot("monday", "/other") == Code::exists);

  REQUIRE(machine.remove("/other", true) == Code::ok);
  REQUIRE(machine.rename("/kept", "/moved") == Code::ok);
  REQUIRE(machine.remove("/moved", true) == Code::ok);
  REQUIRE(machine.put("/kept", "a file now").ok());
  machine.prune();
  machine.expire_all();
  CHECK(machine.lives(kept));
  CHECK_FALSE(machine.lives(other));
  CHECK(machine.open_at(of("monday"), "/kept/deep/f")->info.object == kept);
  CHECK(machine.list_at(of("monday"), "/kept")->entries.size() == 301);
  CHECK(machine.stat_at(of("monday"), "/other/f").code() == Code::invalid);
  CHECK(machine.stat_at(of("tuesday"), "/kept").code() == Code::not_found);

  // What stays is not gone through again.
  REQUIRE(machine.put("/new", "x").ok());
  CHECK(machine.expire(INT64_MAX).rows < 8);

  REQUIRE(machine.copy("/kept/deep/f", "/back", of("monday")).ok());
  REQUIRE(machine.ask(DeleteSnapshot{"monday"}).ok());
  CHECK(machine.stat_at(of("monday"), "/kept").code() == Code::not_found);
  REQUIRE(machine.create_snapshot("monday", "/") == Code::ok);
  REQUIRE(machine.ask(DeleteSnapshot{"monday"}).ok());
  machine.expire_all();
  CHECK(rows_of(machine, keys::kPinned) == 0);
  CHECK(rows_of(machine, keys::kSnapshot) == 0);
  CHECK(machine.lives(kept));
  REQUIRE(machine.remove("/back") == Code::ok);
  machine.expire_all();
  CHECK_FALSE(machine.lives(kept));
  CHECK(machine.live() == 0);
}

TEST_CASE("there are as many snapshots as the limit says, and a deleted one makes room") {
  Past machine;
  for (size_t i = 0; i < kFormerSnapshotsMax; ++i) {
    REQUIRE(machine.create_snapshot("s" + std::to_string(i), "/") == Code::ok);
  }
  CHECK(snapshots_of(machine).size() == kFormerSnapshotsMax);
  CHECK(machine.create_snapshot("more", "/") == Code::too_large);
  REQUIRE(machine.ask(DeleteSnapshot{"s7"}).ok());
  CHECK(machine.create_snapshot("more", "/") == Code::ok);
}

TEST_CASE("a snapshot is its owner's and an administrator's to make and delete") {
  Past machine;
  REQUIRE(machine.make_dir("/ada").ok());
  SetAttributes owner;
  owner.path = "/ada";
  owner.set_owner = owner.set_mode = true;
  owner.uid = 1000;
  owner.mode = 0700;
  REQUIRE(machine.ask(owner).ok());
  REQUIRE(machine.make_dir("/ada/private").ok());
  machine.who = user(1001);
  CHECK(machine.create_snapshot("theirs", "/ada") == Code::denied);
  machine.who = user(1000);
  CHECK(machine.create_snapshot("hers", "/ada") == Code::ok);
  CHECK(machine.create_snapshot("inside", "/ada/private") == Code::denied);
  machine.who.reset();
  CHECK(machine.create_snapshot("inside", "/ada/private") == Code::ok);
  machine.who = user(1001);
  CHECK(machine.ask(DeleteSnapshot{"hers"}).code() == Code::denied);
  CHECK(snapshots_of(machine).empty());
  CHECK(machine.list_at(of("hers"), "/ada").code() == Code::denied);
  machine.who = user(1000);
  CHECK(snapshots_of(machine) == std::vector<std::string>{"hers", "inside"});
  CHECK(machine.ask(DeleteSnapshot{"hers"}).ok());
}

TEST_CASE("content is kept for as long as the nearest directory says, and all else as everywhere") {
  Past machine;
  REQUIRE(machine.make_dir("/short/long", true).ok());
  REQUIRE(machine.set_retention("/short", 10'000) == Code::ok);
  REQUIRE(machine.set_retention("/short/long", 100'000) == Code::ok);
  const std::vector<std::string> paths = {"/f", "/short/f", "/short/long/f", "/short/kept"};
  std::map<std::string, ObjectId> objects;
  for (const std::string& path : paths) {
    REQUIRE(machine.put_block(path, 0, {1}).ok());
    objects[path] = machine.open(path)->info.object;
  }
  REQUIRE(machine.copy("/short/kept", "/copy").ok());
  const Moment then = after(machine.index);
  for (const std::string& path : paths) REQUIRE(machine.put(path, "new").ok());
  const auto content = [&](const std::string& path) { return machine.open_at(then, path).code(); };

  machine.expire_all(1);
  for (const std::string& path : paths) CHECK(content(path) == Code::ok);
  machine.time_ms += 12'000;
  machine.expire_all(1);
  CHECK(content("/f") == Code::ok);
  CHECK(content("/short/f") == Code::expired);
  CHECK(content("/short/long/f") == Code::ok);
  CHECK(machine.stat_at(then, "/short/f")->size == kBlockBytesMin);
  CHECK(machine.copy("/short/f", "/back", then).code() == Code::expired);
  CHECK_FALSE(machine.lives(objects["/short/f"]));
  CHECK(machine.lives(objects["/short/kept"]));  // by its copy

  machine.time_ms += 100'000;
  machine.expire_all(1);
  CHECK(content("/f") == Code::ok);
  CHECK(content("/short/long/f") == Code::expired);

  // What was held until then is let go of with all else.
  machine.forget_everything();
  CHECK(machine.live() == 0);
  CHECK(rows_of(machine, keys::kRetention) == 0);
}

TEST_CASE("a snapshot keeps content that its directory would have forgotten") {
  Past machine;
  REQUIRE(machine.make_dir("/short").ok());
  REQUIRE(machine.set_retention("/short", 10'000) == Code::ok);
  REQUIRE(machine.put_block("/short/f", 0, {1}).ok());
  REQUIRE(machine.create_snapshot("s", "/short") == Code::ok);
  REQUIRE(machine.put("/short/f", "new").ok());
  machine.time_ms += 100'000;
  machine.expire_all(1);
  CHECK(machine.open_at(of("s"), "/short/f").ok());
  machine.expire_all();
  CHECK(machine.open_at(of("s"), "/short/f").ok());
  REQUIRE(machine.ask(DeleteSnapshot{"s"}).ok());
  machine.expire_all();
  CHECK(machine.live() == 0);
}

TEST_CASE("a retention is the owner's to change, of a directory, and inherited again") {
  Past machine;
  REQUIRE(machine.put("/f", "x").ok());
  CHECK(machine.set_retention("/f", 10'000) == Code::not_directory);
  machine.who = user(1000);
  CHECK(machine.set_retention("/", 10'000) == Code::denied);
  machine.who.reset();
  CHECK(machine.set_retention("/", 10'000) == Code::ok);
  CHECK(rows_of(machine, keys::kRetention) == 1);
  CHECK(machine.set_retention("/", 0) == Code::ok);
  CHECK(rows_of(machine, keys::kRetention) == 0);
}

TEST_SUITE_END();
