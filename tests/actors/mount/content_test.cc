#include <random>

#include "messages/snapshots.h"
#include "tests/actors/mount/mounted_machine.h"

namespace dfs {
namespace {

void edit_at_random(MountedMachine& machine, Ino ino, std::string& model, std::mt19937& random) {
  const uint64_t length = 1 + random() % (random() % 100 == 0 ? 900 : 5);
  const uint64_t offset = random() % (model.size() - length);
  CommitWrites request{{ino}, {}, Edit::write, {{offset, length}}};
  std::string bytes(length, '\0');
  if (const uint64_t kind = random() % 8; kind == 0) {
    request.edit = Edit::punch;
  } else if (kind == 1) {
    request.edit = Edit::copy;
    request.source = ino;
    request.source_offset = random() % (model.size() - length);
    bytes = model.substr(request.source_offset, length);
  } else {
    for (char& byte : bytes) byte = static_cast<char>('a' + random() % 26);
    request.content.bytes = bytes;
  }
  REQUIRE(machine.commit(request).ok());
  model.replace(offset, length, bytes);
}

TEST_CASE("slices: random edits agree with a string, spare a copy, and leak no object") {
  MountedMachine machine;
  std::string model(20'000, '.');
  const Ino ino = machine.make("/f");
  REQUIRE(machine.write(ino, 0, model) == Code::ok);
  std::mt19937 random(1);
  for (int round = 0; round < 4; ++round) {
    const std::string copied = model;
    REQUIRE(machine.ask(CopyFile{"/f", "/copy"}).ok());
    for (int step = 0; step < 120; ++step) edit_at_random(machine, ino, model, random);
    CHECK(machine.collect() > 0);
    CHECK((machine.read(ino) == model));
    CHECK((machine.read(machine.stat("/copy")->ino) == copied));
  }
  REQUIRE(machine.remove("/f") == Code::ok);
  REQUIRE(machine.remove("/copy") == Code::ok);
  CHECK(machine.collect() == 0);
}

TEST_CASE("slices: history keeps one version for many commits, until something finishes it") {
  MountedMachine machine;
  const Ino ino = machine.make("/f");
  for (int i = 0; i < 20; ++i) REQUIRE(machine.write(ino, 0, "old") == Code::ok);
  CHECK(machine.collect(0) == 1);
  SUBCASE("a snapshot") {
    REQUIRE(machine.ask(CreateSnapshot{"s", "/"}).ok());
  }
  SUBCASE("a reader") {
    REQUIRE(machine.ask(FinishVersion{{ino}}).ok());
  }
  SUBCASE("another writer") {
    machine.last_version = 0;
  }
  SUBCASE("its age") {
    machine.time_ms += kUnfinishedMsMax;
  }
  for (int i = 0; i < 20; ++i) REQUIRE(machine.write(ino, 0, "new") == Code::ok);
  CHECK(machine.collect(0) == 2);
}

TEST_CASE("slices: a rewrite tolerates an append, and no other write") {
  MountedMachine machine;
  const Ino ino = machine.make("/f");
  REQUIRE(machine.write(ino, 0, "abc") == Code::ok);
  CommitWrites rewrite{{ino}, {}, Edit::rewrite, {{0, 3}}, {"abc"}};
  rewrite.version = machine.last_version;
  CHECK(machine.commit({{ino}, {}, Edit::append, {{0, 1}}, {"d"}})->range.offset == 3);
  CHECK(machine.commit(rewrite).ok());
  REQUIRE(machine.write(ino, 1, "B") == Code::ok);
  CHECK(machine.commit(rewrite).code() == Code::conflict);
  CHECK(machine.read(ino) == "aBcd");
}

TEST_CASE("slices: bytes that a truncation removed come back as zeros") {
  MountedMachine machine;
  REQUIRE(machine.put("/f", "abc").ok());
  const Ino ino = machine.stat("/f")->ino;
  REQUIRE(machine.commit({{ino}, {}, Edit::resize, {{1, 0}}}).ok());
  REQUIRE(machine.commit({{ino}, {}, Edit::extend, {{3, 0}}}).ok());
  CHECK(machine.read(ino) == std::string("a\0\0", 3));
}

TEST_CASE("slices: the limits of one commit") {
  const auto spread = [](size_t ranges, size_t length) {
    CommitWrites request;
    for (size_t i = 0; i < ranges; ++i) request.ranges.push_back({2 * i * length, length});
    request.content.bytes.resize(ranges * length);
    return request;
  };
  CHECK_FALSE(spread(1, kSmallWriteBytesMax).invalid());
  CHECK(spread(1, kSmallWriteBytesMax + 1).invalid());
  CHECK(spread(kWritesMax + 1, 1).invalid());
  CHECK(spread(0, 1).invalid());
  MountedMachine machine;
  CommitWrites most = spread(kWritesMax, 1);
  most.file = {machine.make("/f")};
  CHECK(machine.commit(most)->urgent == std::vector<uint64_t>{0});
  CHECK(machine.write(most.file.in, kFileBytesMax - 1, "x") == Code::ok);
  CHECK(machine.commit({most.file, {}, Edit::append, {{0, 1}}, {"y"}}).code() == Code::too_large);
}

}  // namespace
}  // namespace dfs
