#include "actors/monitor/mounts/mount_sessions.h"
#include "tests/actors/mount/mounted_machine.h"

namespace dfs {
namespace {

TEST_CASE("mounts: a kept file outlives its name and history, within its quota") {
  MountedMachine machine;
  REQUIRE(machine.make_dir("/q").ok());
  REQUIRE(machine.ask(SetQuota{.path = "/q", .set_bytes = true, .bytes = 4}).ok());
  machine.repeat(CountQuotas{256});
  const Ino ino = machine.make("/q/f");
  REQUIRE(machine.write(ino, 0, "abc") == Code::ok);
  REQUIRE(machine.remove("/q/f") == Code::ok);
  CHECK(machine.read(ino) == "not_found");
  REQUIRE(machine.ask(KeepFile{machine.session, ino}).ok());
  CHECK(machine.write(ino, 3, "d") == Code::ok);
  CHECK(machine.write(ino, 4, "e") != Code::ok);
  CHECK(machine.collect() == 2);
  CHECK(machine.read(ino) == "abcd");
  SUBCASE("until it is closed") {
    REQUIRE(machine.ask(ReleaseFile{machine.session, ino}).ok());
  }
  SUBCASE("until the lease ends") {
    machine.apply(ExpireMount{machine.session});
  }
  CHECK(machine.collect() == 0);
  CHECK(machine.put("/q/g", "1234").ok());
  CHECK(machine.ask(KeepFile{machine.open_session(), ino}).code() == Code::expired);
}

TEST_CASE("mounts: a session that ended loses its locks and commits nothing") {
  MountedMachine machine;
  const Ino ino = machine.make("/f");
  const MountId other = machine.open_session();
  const auto blocker = [&](const FileLock& lock) {
    return machine.ask(SetFileLock{ino, {}, lock})->blocker.mount;
  };
  CHECK(blocker({machine.session, 1, FileLockMode::exclusive, 0, 30}) == 0);
  CHECK(blocker({machine.session, 1, FileLockMode::shared, 10, 20}) == 0);
  CHECK(blocker({other, 1, FileLockMode::shared, 10, 20}) == 0);
  CHECK(blocker({other, 1, FileLockMode::shared, 10, 21}) == machine.session);
  CHECK(blocker({other, 1, FileLockMode::exclusive, 0, UINT64_MAX, true}) == 0);
  machine.apply(ExpireMount{machine.session});
  CHECK(blocker({other, 1, FileLockMode::exclusive}) == 0);
  CHECK(machine.write(ino, 0, "late") == Code::fenced);
}

TEST_CASE("mounts: sessions and the files that they hold have limits") {
  MountedMachine machine;
  machine.force(mount_key(machine.session), &MountRow::held_files, kHeldFilesMax - 1);
  const FileLock lock{machine.session, 1, FileLockMode::shared};
  CHECK(machine.ask(SetFileLock{machine.make("/a"), {}, lock}).ok());
  CHECK(machine.ask(SetFileLock{machine.make("/b"), {}, lock}).code() == Code::too_large);
  machine.force(keys::tree(), &TreeRow::mounts, kMountsMax - 1);
  CHECK(machine.ask(OpenMount{}).ok());
  CHECK(machine.ask(OpenMount{}).code() == Code::too_large);
}

TEST_CASE("mounts: a session serves only the user who opened it") {
  MountedMachine machine;
  const Ino ino = machine.make("/f");
  machine.act_as(1000);
  CHECK_FALSE(machine.ask(SetFileLock{ino, {}, {machine.session, 1, FileLockMode::shared}}).ok());
  machine.apply(CloseMount{machine.session});
  machine.who.reset();
  CHECK(machine.write(ino, 0, "x") == Code::ok);
}

}  // namespace
}  // namespace dfs
