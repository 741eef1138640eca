#include "messages/snapshots.h"
#include "tests/actors/mount/mounted_machine.h"

namespace dfs {
namespace {

TEST_CASE("inodes: a file outlives each of its names but the last") {
  MountedMachine machine;
  REQUIRE(machine.make_dir("/d").ok());
  const Ino ino = machine.make("/d/a");
  REQUIRE(machine.write(ino, 0, "abc") == Code::ok);
  REQUIRE(machine.link("/d/a", "/b") == Code::ok);
  CHECK(machine.link("/d/a", "/b") == Code::exists);
  CHECK(machine.link("/d", "/e") == Code::is_directory);
  CHECK(machine.stat("/b")->links == 2);
  SUBCASE("removed") {
    REQUIRE(machine.remove("/d/a") == Code::ok);
  }
  SUBCASE("removed with its tree") {
    REQUIRE(machine.remove("/d", true) == Code::ok);
  }
  SUBCASE("replaced") {
    machine.make("/other");
    REQUIRE(machine.rename("/other", "/d/a") == Code::ok);
  }
  CHECK(machine.read(ino) == "abc");
  CHECK(machine.collect() == 1);
  CHECK(machine.stat("/b")->links == 1);
  REQUIRE(machine.remove("/b") == Code::ok);
  CHECK(machine.collect() == 0);
}

TEST_CASE("inodes: a snapshot keeps a file that changes through a name outside of it") {
  MountedMachine machine;
  REQUIRE(machine.make_dir("/d").ok());
  const Ino ino = machine.make("/outside");
  REQUIRE(machine.write(ino, 0, "old") == Code::ok);
  REQUIRE(machine.link("/outside", "/d/inside") == Code::ok);
  REQUIRE(machine.ask(CreateSnapshot{"s", "/d"}).ok());
  REQUIRE(machine.write(ino, 0, "new") == Code::ok);
  CHECK(machine.collect() == 2);
}

TEST_CASE("inodes: the names of a file have a limit") {
  MountedMachine machine;
  machine.force(keys::inode(machine.make("/a")), &InodeRow::links, kHardLinksMax - 1);
  CHECK(machine.link("/a", "/b") == Code::ok);
  CHECK(machine.link("/a", "/c") == Code::too_large);
}

TEST_CASE("inodes: to know a number gives no right") {
  MountedMachine machine;
  REQUIRE(machine.make_dir("/d").ok());
  REQUIRE(machine.ask(MakeDir{"/closed", false, 0700}).ok());
  const Ino ino = machine.make("/d/f");
  machine.act_as(1000);
  machine.session = machine.open_session();
  CHECK(machine.read(ino) == "");
  CHECK(machine.write(ino, 0, "x") == Code::denied);
  CHECK(machine.commit({{ino}, {true, 0, 0}, Edit::resize, {{1, 0}}}).code() == Code::denied);
  machine.who->below = "/elsewhere";
  CHECK(machine.read(ino) == "denied");
  machine.who.reset();
  REQUIRE(machine.rename("/d", "/closed/d") == Code::ok);
  machine.act_as(1000);
  CHECK(machine.read(ino) == "denied");
}

TEST_CASE("inodes: an exchange makes no cycle, and a path has a limit") {
  MountedMachine machine;
  REQUIRE(machine.make_dir("/a/b", true).ok());
  const At above = MountedMachine::at("/a");
  const At below = MountedMachine::at("/a/b");
  CHECK_FALSE(machine.ask(MoveName{above, below, {}, true, true}).ok());
  CHECK_FALSE(machine.ask(MoveName{below, above, {}, true, true}).ok());
  MakeInode deeper{{kRootIno, "/" + std::string(kNameBytesMax, 'n')}, {}, FileType::directory};
  for (size_t bytes = 0; bytes < kDeepPathBytesMax; bytes += deeper.at.path.size()) {
    deeper.at.in = machine.ask(deeper)->inodes.front().ino;
  }
  CHECK(machine.ask(deeper).code() == Code::bad_name);
}

}  // namespace
}  // namespace dfs
