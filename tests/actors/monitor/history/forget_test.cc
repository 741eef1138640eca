// Forgetting the content of former versions: what dies with it, and what must not.
#include <algorithm>
#include <random>

#include "actors/monitor/history/forgetting.h"
#include "tests/actors/monitor/past_walk.h"
#include "tests/histories.h"

using namespace dfs;

namespace {

struct Forgetful : Past {
  Result<CommitFileReply> commit(const std::string& path) {
    next = tell<ObjectRange>(ReserveObjects{1})->first;
    CommitFile request;
    request.path = path;
    request.size = kBlockBytesMin;
    request.layout.object = next;
    request.layout.block_bytes = kBlockBytesMin;
    request.layout.groups = {0};
    request.writes.push_back({0, group(0).epoch, {1}});
    return ask(request);
  }
  // All steps of it; returns what was forgotten altogether.
  Result<ForgetHistoryReply> forget(const std::string& path, Moment at = {}) {
    auto reply = ask(ForgetHistory{path, at});
    while (reply && any_left()) {
      prune();
      REQUIRE(tell<Pruned>(ForgetFormer{7}).ok());
    }
    return reply;
  }
  bool any_left() {
    bool any = false;
    for (const char kind : {keys::kForgetting, keys::kToForget}) {
      const std::string prefix(1, kind);
      REQUIRE(table->scan(prefix, after_prefix(prefix), [&](auto, auto) { return !(any = true); })
                  .ok());
    }
    return any;
  }
  std::vector<std::string> files_below(const std::string& directory) {
    std::vector<std::string> files;
    const auto reply = list(directory);
    for (const ListEntry& entry : reply->entries) {
      const std::string path = (directory == "/" ? "" : directory) + "/" + entry.name;
      if (entry.info.type != FileType::directory) {
        files.push_back(path);
        continue;
      }
      for (std::string& each : files_below(path)) files.push_back(std::move(each));
    }
    return files;
  }
  // Whether all that can still be opened, now or at any moment, is there.
  bool is_sound(const std::vector<std::string>& paths) {
    Rows rows(*table);
    for (const std::string& path : paths) {
      for (LogIndex at = 0; at <= index; ++at) {
        const auto opened = at == 0 ? open(path) : open_at({at, 0}, path);
        if (!opened || opened->info.object == 0) continue;
        const auto object = rows.get<ObjectRow>(keys::object(opened->info.object));
        if (!object || !*object || (*object)->state != ObjectState::live) return false;
      }
    }
    return true;
  }

  ObjectId next = 0;
};

}  // namespace

TEST_SUITE_BEGIN("monitor");

TEST_CASE("what is forgotten of a file dies at once, and what is there stays") {
  Forgetful machine;
  REQUIRE(machine.commit("/f").ok());
  const LogIndex first = machine.index;
  REQUIRE(machine.commit("/f").ok());
  REQUIRE(machine.commit("/f").ok());
  REQUIRE(machine.commit("/g").ok());
  REQUIRE(machine.commit("/g").ok());
  CHECK(machine.live() == 5);
  const auto forgotten = machine.ask(ForgetHistory{"/f", {}});
  REQUIRE(forgotten.ok());
  CHECK(forgotten->versions == 2);
  CHECK(forgotten->bytes == 2 * kBlockBytesMin);
  CHECK_FALSE(forgotten->more);
  CHECK(machine.live() == 3);
  CHECK(machine.open("/f").ok());
  // Name and size are still told, and the content says why it is not there.
  CHECK(machine.stat_at({first, 0}, "/f")->size == kBlockBytesMin);
  CHECK(machine.open_at({first, 0}, "/f").code() == Code::expired);
  CHECK(machine.copy("/f", "/old", {first, 0}).code() == Code::expired);
  CHECK(machine.history("/f")->versions.size() == 3);
  // Nothing is left to forget, and the expiry that comes later finds nothing wrong.
  CHECK(machine.ask(ForgetHistory{"/f", {}})->versions == 0);
  machine.expire_all();
  CHECK(machine.live() == 2);
}

TEST_CASE("a removed file and a removed tree are forgotten by the path they had") {
  Forgetful machine;
  REQUIRE(machine.make_dir("/a/b", true).ok());
  for (const char* const path : {"/f", "/a/x", "/a/b/y"}) REQUIRE(machine.commit(path).ok());
  const LogIndex there = machine.index;
  REQUIRE(machine.remove("/f") == Code::ok);
  REQUIRE(machine.remove("/a", true) == Code::ok);
  CHECK(machine.live() == 3);
  // The tree still waits for pruning when it is asked for.
  const auto tree = machine.ask(ForgetHistory{"/a", {}});
  REQUIRE(tree.ok());
  CHECK(tree->more);
  CHECK(machine.live() == 3);
  CHECK(machine.forget("/f").ok());
  CHECK(machine.live() == 0);
  CHECK(machine.forget("/a").ok());
  CHECK(machine.live() == 0);
  CHECK(machine.open_at({there, 0}, "/a/b/y").code() == Code::expired);
  CHECK(machine.ask(ForgetHistory{"/nope", {}}).code() == Code::not_found);
}

TEST_CASE("a file below a removed directory is forgotten as of when that was there") {
  Forgetful machine;
  REQUIRE(machine.make_dir("/a").ok());
  REQUIRE(machine.commit("/a/x").ok());
  REQUIRE(machine.commit("/a/y").ok());
  const LogIndex there = machine.index;
  REQUIRE(machine.remove("/a", true) == Code::ok);
  CHECK(machine.ask(ForgetHistory{"/a/x", {}}).code() == Code::not_found);
  CHECK(machine.forget("/a/x", {there, 0}).ok());
  CHECK(machine.live() == 1);
}

TEST_CASE("what a snapshot needs is not forgotten, until that is deleted") {
  Forgetful machine;
  REQUIRE(machine.make_dir("/a").ok());
  REQUIRE(machine.commit("/a/x").ok());
  REQUIRE(machine.ask(CreateSnapshot{"monday", "/a"}).ok());
  REQUIRE(machine.commit("/a/x").ok());
  REQUIRE(machine.remove("/a", true) == Code::ok);
  CHECK(machine.forget("/").ok());
  CHECK(machine.live() == 1);
  CHECK(machine.open_at(Moment{0, 0, "monday"}, "/a/x").ok());
  machine.expire_all();
  CHECK(machine.open_at(Moment{0, 0, "monday"}, "/a/x").ok());
  REQUIRE(machine.ask(DeleteSnapshot{"monday"}).ok());
  machine.expire_all();
  CHECK(machine.live() == 0);
}

TEST_CASE("owners forget what is theirs, and nobody else's; administrators all") {
  Forgetful machine;
  REQUIRE(machine.ask(SetAttributes{.path = "/", .set_mode = true, .mode = 0777}).ok());
  Requester ada;
  ada.uid = 1001;
  ada.user = "ada";
  Requester bob = ada;
  bob.uid = 1002;
  bob.user = "bob";
  machine.who = ada;
  REQUIRE(machine.make_dir("/ada").ok());
  REQUIRE(machine.ask(SetAttributes{.path = "/ada", .set_mode = true, .mode = 0777}).ok());
  REQUIRE(machine.commit("/ada/own").ok());
  REQUIRE(machine.commit("/ada/own").ok());
  machine.who = bob;
  REQUIRE(machine.commit("/ada/his").ok());
  REQUIRE(machine.commit("/ada/his").ok());
  CHECK(machine.ask(ForgetHistory{"/ada", {}}).code() == Code::denied);
  CHECK(machine.ask(ForgetHistory{"/ada/own", {}}).code() == Code::denied);
  CHECK(machine.live() == 4);
  machine.who = ada;
  CHECK(machine.forget("/ada").ok());
  CHECK(machine.live() == 3);
  machine.who.reset();
  CHECK(machine.forget("/").ok());
  CHECK(machine.live() == 2);
}

TEST_CASE("a large tree is forgotten in small steps, and what ends meanwhile stays") {
  Forgetful machine;
  for (int i = 0; i < 40; ++i) {
    const std::string directory = "/d" + std::to_string(i % 8);
    (void)machine.make_dir(directory);
    const std::string path = directory + "/f" + std::to_string(i);
    REQUIRE(machine.commit(path).ok());
    for (int version = 0; version < 9; ++version) REQUIRE(machine.commit(path).ok());
  }
  CHECK(machine.live() == 400);
  auto reply = machine.ask(ForgetHistory{"/", {}});
  REQUIRE(reply.ok());
  CHECK(reply->more);
  REQUIRE(machine.commit("/d7/f7").ok());
  while (machine.any_left()) {
    const auto step = machine.tell<Pruned>(ForgetFormer{20});
    REQUIRE(step.ok());
    CHECK(step->rows <= 22);
  }
  CHECK(machine.live() == 41);
}

TEST_CASE("the oldest former versions yield, as much as is needed, and none of a snapshot") {
  Forgetful machine;
  REQUIRE(machine.make_dir("/kept").ok());
  REQUIRE(machine.commit("/kept/k").ok());
  REQUIRE(machine.ask(CreateSnapshot{"monday", "/kept"}).ok());
  REQUIRE(machine.remove("/kept/k") == Code::ok);
  std::vector<LogIndex> versions;
  for (int i = 0; i < 5; ++i) {
    REQUIRE(machine.commit("/f").ok());
    versions.push_back(machine.index);
  }
  CHECK(machine.live() == 6);
  const auto some = machine.tell<Yielded>(YieldHistory{2 * kBlockBytesMin, {}, 9, 256});
  REQUIRE(some.ok());
  CHECK(some->versions == 2);
  CHECK(some->bytes == 2 * kBlockBytesMin);
  CHECK(some->more);
  CHECK(machine.open_at({versions[1], 0}, "/f").code() == Code::expired);
  CHECK(machine.open_at({versions[2], 0}, "/f").ok());
  const auto rest = machine.tell<Yielded>(YieldHistory{100 * kBlockBytesMin, some->after, 9, 256});
  CHECK(rest->versions == 2);
  CHECK_FALSE(rest->more);
  CHECK(machine.live() == 2);
  CHECK(machine.open_at(Moment{0, 0, "monday"}, "/kept/k").ok());
}

TEST_CASE("whatever is written, copied, moved, removed and forgotten: what can be read is there") {
  for (uint32_t seed = 1; seed <= histories(80); ++seed) {
    CAPTURE(seed);
    std::mt19937 random(seed);
    Forgetful machine;
    const std::vector<std::string> directories{"/a", "/b", "/a/c"};
    std::vector<std::string> paths{"/x", "/y"};
    for (const std::string& directory : directories) {
      REQUIRE(machine.make_dir(directory).ok());
      for (const char* const name : {"/x", "/y"}) paths.push_back(directory + name);
    }
    const auto any = [&](const auto& list) { return list[random() % list.size()]; };
    for (int step = 0; step < 40; ++step) {
      switch (random() % 9) {
        case 0:
        case 1:
        case 2:
          (void)machine.commit(any(paths));
          break;
        case 3:
          (void)machine.copy(any(paths), any(paths));
          break;
        case 4:
          (void)machine.copy(any(paths), any(paths), {1 + random() % machine.index, 0});
          break;
        case 5:
          (void)machine.rename(any(paths), any(paths));
          break;
        case 6:
          (void)machine.remove(any(paths));
          break;
        case 7:
          random() % 2 == 0 ? (void)machine.rename(any(directories), "/b/z")
                            : (void)machine.rename("/b/z", any(directories));
          break;
        default:
          random() % 3 == 0
              ? (void)machine.tell<Yielded>(YieldHistory{kBlockBytesMin, {}, 9, 256})
              : (void)machine.forget(random() % 2 == 0 ? any(paths) : any(directories));
          break;
      }
      if (step % 8 == 7) REQUIRE(machine.is_sound(paths));
    }
    // In the end each object that no file names is gone.
    REQUIRE(machine.forget("/").ok());
    REQUIRE(machine.is_sound(paths));
    machine.expire_all();
    REQUIRE(machine.is_sound(paths));
    std::set<ObjectId> named;
    for (const std::string& path : machine.files_below("/"))
      named.insert(machine.open(path)->info.object);
    CHECK(machine.live() == named.size());
  }
}

TEST_SUITE_END();
