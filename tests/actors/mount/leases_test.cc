// What the heads make of leases. The simulator has the leader's recalls, and the mount's side.
#include "actors/monitor/mounts/lease_changes.h"
#include "actors/monitor/mounts/mount_sessions.h"
#include "messages/reasons.h"
#include "messages/snapshots.h"
#include "tests/actors/mount/mounted_machine.h"

namespace dfs {
namespace {

// One mount with the tree /a/b/f, and other clients.
struct LeasingMachine : MountedMachine {
  explicit LeasingMachine(uint32_t level = kFeatureLevel) : MountedMachine(level) {
    REQUIRE(make_dir("/a/b", true).ok());
    REQUIRE(put("/a/b/f", "x").ok());
    machine.on_conflicts = [this](const auto& found) { conflicts = found; };
  }
  Caller holder(MountId mount = 0) const { return {.holder = {mount != 0 ? mount : session, 1}}; }
  Result<LeaseGranted> take(const std::string& path, LeaseKind kind, MountId mount = 0) {
    return ask(TakeLease{stat(path)->ino, holder(mount), kind});
  }
  // Whether a question about the path meets a lease.
  bool meets_lease(const std::string& path) {
    Rows plain(*table);
    GuardedRows guarded(plain, machine.leases());
    (void)dfs::stat(guarded.rows, Stat{path}, asker());
    return !guarded.guard.conflicts().empty();
  }

  std::vector<LeaseConflict> conflicts;
};

TEST_CASE("leases: a change by another client meets a read lease, and changes nothing") {
  LeasingMachine machine;
  const Lease lease = machine.take("/a/b", LeaseKind::read)->grant.lease;
  const Outcome outcome = machine.apply(MakeDir{"/a/b/d"});
  CHECK(TestMachine::error_of(outcome).has_reason(reason::kLease));
  CHECK(outcome.is_transient);
  CHECK(machine.changes == 0);
  CHECK(machine.put("/a/b/f", "y").code() == Code::busy);
  CHECK(machine.link("/a/b/f", "/outside") == Code::busy);
  CHECK(machine.rename("/a", "/z") == Code::busy);
  CHECK(machine.remove("/a", true) == Code::busy);
  CHECK(machine.give("/a", 0700, 0) == Code::busy);
  CHECK_FALSE(machine.meets_lease("/a/b/f"));
  CHECK(machine.make_dir("/a/beside").ok());
  CHECK(machine.ask(MakeInode{machine.at("/a/b/own"), machine.holder()}).ok());
  REQUIRE(machine.ask(ReturnLeases{machine.session, {{lease}}}).ok());
  CHECK(machine.make_dir("/a/b/d").ok());
}

TEST_CASE("leases: a write lease stops questions, failing changes, snapshots and quotas above") {
  LeasingMachine machine;
  const Lease lease = machine.take("/a/b", LeaseKind::write)->grant.lease;
  CHECK(machine.meets_lease("/a/b"));
  CHECK(machine.meets_lease("/a/b/missing"));
  CHECK_FALSE(machine.meets_lease("/a"));
  CHECK(machine.remove("/a/b/missing") == Code::busy);
  CHECK(machine.ask(SetQuota{.path = "/a", .set_bytes = true, .bytes = 9}).code() == Code::busy);
  CHECK(machine.ask(CreateSnapshot{"s", "/a"}).code() == Code::busy);
  CHECK(machine.conflicts.at(0).keeps_read);
  REQUIRE(machine.ask(ReturnLeases{machine.session, {{lease, true}}}).ok());
  CHECK_FALSE(machine.meets_lease("/a/b/f"));
  // This return is late: the lease has another stamp now.
  REQUIRE(machine.ask(ReturnLeases{machine.session, {{lease}}}).ok());
  CHECK(machine.remove("/a/b/f") == Code::busy);
}

TEST_CASE("leases: the sums of a tree wait for the queues below it") {
  LeasingMachine machine;
  REQUIRE(machine.make_dir("/beside").ok());
  REQUIRE(machine.take("/a/b", LeaseKind::write).ok());
  const auto waits = [&](const std::string& path) {
    Rows plain(*machine.table);
    GuardedRows guarded(plain, machine.machine.leases());
    REQUIRE(get_tree_sizes(guarded.rows, {{path}, false, true}, superuser())->sizes.at(0).known);
    return !guarded.guard.conflicts().empty();
  };
  CHECK(waits("/a"));
  CHECK_FALSE(waits("/beside"));
}

TEST_CASE("leases: only the holder's own session and epoch pass, and not across the way") {
  LeasingMachine machine;
  REQUIRE(machine.take("/a/b", LeaseKind::read).ok());
  const At at = machine.at("/a/b/new");
  CHECK(machine.ask(MakeInode{at, {.holder = {machine.session, 0}}}).code() == Code::busy);
  CHECK(machine.ask(MoveName{machine.at("/a"), machine.at("/z"), machine.holder()}).code() ==
        Code::busy);
  REQUIRE(machine.ask(ChangeInode{machine.at("/a/b"), machine.holder(), {.set_mode = true}, 0777})
              .ok());
  machine.act_as(1000);
  CHECK(machine.ask(MakeInode{at, machine.holder()}).code() == Code::busy);
}

TEST_CASE("leases: write leases exclude all others at, above and below them") {
  LeasingMachine machine;
  const MountId other = machine.open_session();
  REQUIRE(machine.take("/a", LeaseKind::read).ok());
  CHECK(machine.take("/a/b", LeaseKind::read, other).ok());
  for (const char* path : {"/", "/a", "/a/b"}) {
    CHECK(machine.take(path, LeaseKind::write).code() == Code::conflict);
  }
  machine.apply(ExpireMount{other});
  CHECK(machine.take("/a", LeaseKind::write).ok());
  CHECK(machine.take("/", LeaseKind::read, machine.open_session()).code() == Code::conflict);
}

TEST_CASE(
    "leases: they need rights, and a write lease covers nothing that the mount cannot foresee") {
  LeasingMachine machine;
  REQUIRE(machine.ask(SetQuota{.path = "/a/b", .set_bytes = true, .bytes = 9}).ok());
  CHECK(machine.take("/a", LeaseKind::write).code() == Code::conflict);
  machine.act_as(1000);
  const MountId own = machine.open_session();
  CHECK(machine.take("/a/b", LeaseKind::write, own).code() == Code::denied);
  CHECK(machine.take("/a/b", LeaseKind::read).code() == Code::denied);
  machine.who.reset();
  CHECK(machine.take("/a/b", LeaseKind::write).ok());
}

TEST_CASE("leases: not even the holder moves a quota below a write lease") {
  LeasingMachine machine;
  REQUIRE(machine.make_dir("/limited").ok());
  REQUIRE(machine.make_dir("/free").ok());
  REQUIRE(machine.ask(SetQuota{.path = "/limited", .set_bytes = true, .bytes = 9}).ok());
  const At limited = machine.at("/limited");
  const At free = machine.at("/free");
  const Ino target = machine.take("/a/b", LeaseKind::write)->grant.lease.ino;
  CHECK(machine.ask(MoveName{free, {target, "/free"}, machine.holder()}).ok());
  CHECK(machine.ask(MoveName{limited, {target, "/q"}, machine.holder()}).code() == Code::busy);
}

TEST_CASE("leases: a mount gets none for ten minutes after a break") {
  LeasingMachine machine;
  machine.apply(BreakLeases{machine.session, {machine.take("/a", LeaseKind::read)->grant.lease}});
  CHECK(machine.make_dir("/a/d").ok());
  CHECK(machine.take("/a", LeaseKind::read).code() == Code::conflict);
  machine.time_ms += kBarredMs;
  CHECK(machine.take("/a", LeaseKind::read).ok());
}

TEST_CASE("leases: their number and their depth have limits") {
  LeasingMachine machine;
  const auto is_born_leased = [&](const std::string& path) {
    MakeInode request{machine.at(path), machine.holder(), FileType::directory};
    request.lease = LeaseKind::read;
    return !machine.ask(request)->leases.empty();
  };
  std::string path;
  for (size_t depth = 1; depth <= kLeaseDepthMax; ++depth) REQUIRE(is_born_leased(path += "/d"));
  CHECK_FALSE(is_born_leased(path + "/d"));
  std::string wide;
  while (wide.size() < kLeasePathBytesMax)
    REQUIRE(is_born_leased(wide += "/" + std::string(255, 'w')));
  CHECK_FALSE(is_born_leased(wide + "/w"));
  for (size_t i = machine.machine.leases().size(); i < kMountLeasesMax; ++i) {
    REQUIRE(is_born_leased("/" + std::to_string(i)));
  }
  CHECK_FALSE(is_born_leased("/one-more"));
  machine.apply(ExpireMount{machine.session});
  CHECK(machine.machine.leases().empty());
}

TEST_CASE("leases: a lease on locks becomes the locks that programs hold") {
  LeasingMachine machine;
  const Ino ino = machine.stat("/a/b/f")->ino;
  const MountId other = machine.open_session();
  const FileLock own{machine.session, 1, FileLockMode::exclusive, 0, 10};
  const Lease lease = machine.ask(SetFileLock{ino, machine.holder(), own, false, true})->lease;
  const auto lock_from = [&](uint64_t from) {
    return machine.ask(SetFileLock{ino, {}, {other, 1, FileLockMode::shared, from}});
  };
  CHECK(lock_from(10).code() == Code::busy);
  SUBCASE("after a recall") {}
  SUBCASE("after a break, which locks the whole file meanwhile") {
    machine.apply(BreakLeases{machine.session, {lease}});
    CHECK(lock_from(10)->blocker.mount == machine.session);
  }
  REQUIRE(machine.ask(ReturnLeases{machine.session, {{lease, false, {own}}}}).ok());
  CHECK(lock_from(9)->blocker.mount == machine.session);
  CHECK(lock_from(10)->blocker.mount == 0);
  // Without the lease, a return changes no lock.
  REQUIRE(machine.ask(ReturnLeases{machine.session, {{lease}}}).ok());
  CHECK(lock_from(9)->blocker.mount == machine.session);
}

TEST_CASE("leases: heads below level 6 ignore the new fields of old requests") {
  LeasingMachine machine(kLeasesLevel - 1);
  MakeInode directory{machine.at("/d"), machine.holder(), FileType::directory};
  directory.lease = LeaseKind::read;
  CHECK(machine.ask(directory)->leases.empty());
  const Ino ino = machine.stat("/a/b/f")->ino;
  const FileLock lock{machine.session, 1, FileLockMode::shared};
  CHECK(machine.ask(SetFileLock{ino, {}, lock, false, true})->lease.kind == LeaseKind::none);
  CommitWrites commit{{ino}, {}, Edit::resize, {{0, 0}}};
  commit.then = {{{}, {}, {.set_mode = true}, 0600}};
  CHECK(machine.commit(commit)->info.mode == 0644);
}

}  // namespace
}  // namespace dfs
