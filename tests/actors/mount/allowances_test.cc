// Where the heads let a mount queue, and the room that they set aside.
#include "actors/monitor/tree/inode_rules.h"
#include "tests/actors/mount/batching_machine.h"

namespace dfs {
namespace {

// /q has a quota, and the mount works in /q/work.
struct LimitedMachine : BatchingMachine {
  explicit LimitedMachine(uint64_t bytes = 3 * kQueueRoomBytes) {
    work = make_dir("/q/work", true)->ino;
    filler = make("/q/filler");
    limit({.path = "/q", .set_bytes = true, .bytes = bytes});
    machine.on_conflicts = [this](const auto& found) { conflicts = found; };
  }
  void limit(const SetQuota& quota) {
    REQUIRE(ask(quota).ok());
    repeat(CountQuotas{256});
  }
  Result<LeaseGranted> take(Ino directory, uint32_t owner = 0, MountId mount = 0) {
    const Caller as{.holder = {mount != 0 ? mount : session}};
    return ask(TakeLease{directory, as, LeaseKind::write, true, owner});
  }
  Code fill(uint64_t size) {
    return ask(CommitWrites{{filler}, {}, Edit::resize, {{size, 0}}}).code();
  }

  Ino work = 0;
  Ino filler = 0;
  std::vector<LeaseConflict> conflicts;
};

TEST_CASE("allowances: another client gets their room only after the queue has arrived") {
  LimitedMachine machine;
  const LeaseGrant grant = machine.take(machine.work)->grant;
  REQUIRE(grant.allowance.at(0).bytes == kQueueRoomBytes);
  CHECK(machine.fill(2 * kQueueRoomBytes) == Code::ok);
  CHECK(machine.fill(2 * kQueueRoomBytes + 1) == Code::busy);
  CHECK(machine.conflicts.at(0).keeps_read);

  machine.add_write(machine.add_file("/f", machine.work), 0, "queued");
  const auto reply =
      machine.ask(CommitChanges{{machine.session}, machine.stream, 1, machine.queued});
  REQUIRE(reply.ok());
  CHECK(reply->exhausted == std::vector{machine.work});
  REQUIRE(machine.ask(ReturnLeases{machine.session, {{grant.lease, true}}}).ok());
  CHECK(machine.fill(3 * kQueueRoomBytes - 6) == Code::ok);
  CHECK(machine.fill(3 * kQueueRoomBytes - 5) == Code::over_quota);
}

TEST_CASE("allowances: the leases of one mount share their room, and each mount needs its own") {
  LimitedMachine machine(2 * kQueueRoomBytes);
  const Ino beside = machine.make_dir("/q/beside")->ino;
  REQUIRE(machine.take(machine.work).ok());
  CHECK(machine.take(beside, 0, machine.open_session()).code() == Code::conflict);
  CHECK(machine.take(beside).ok());
}

TEST_CASE("allowances: without room, a new directory gets only a read lease") {
  LimitedMachine machine(2 * kQueueRoomBytes - 1);
  CHECK(machine.take(machine.work).code() == Code::conflict);
  MakeInode request{machine.at("/q/new"), {.holder = {machine.session}}, FileType::directory};
  request.lease = LeaseKind::write;
  CHECK(machine.ask(request)->leases.at(0).lease.kind == LeaseKind::read);
  request.at = machine.at("/free");
  CHECK(machine.ask(request)->leases.at(0).allowance.at(0).any_owner);
}

TEST_CASE("allowances: they name their owners once a user has a quota, and only so many") {
  LimitedMachine machine;
  machine.limit({.path = {}, .uid = 99, .set_files = true, .files = kQueueRoomFiles});
  CHECK(machine.take(machine.work, 99).code() == Code::conflict);
  for (uint32_t owner = 0; owner < kAllowanceOwnersMax; ++owner) {
    const Allowance allowance = machine.take(machine.work, owner)->grant.allowance.at(0);
    CHECK(allowance.owners.size() == owner + 1);
    CHECK_FALSE(allowance.any_owner);
  }
  CHECK(machine.take(machine.work, kAllowanceOwnersMax).code() == Code::conflict);
}

TEST_CASE("allowances: a field that mounts do not know keeps them away") {
  InodeRow sealed;
  CHECK_FALSE(has_unknown_rules(sealed));
  sealed.key_check.bytes = "check";
  CHECK(has_unknown_rules(sealed));

  LimitedMachine machine;
  machine.force<InodeRow>(keys::inode(machine.stat("/q")->ino), &InodeRow::content_forgotten, true);
  CHECK(machine.stat("/q")->has_rules);
  CHECK(machine.take(machine.work).code() == Code::conflict);
}

TEST_CASE("leases: the leader prunes a removed tree below a lease, but meets it at a hard link") {
  LimitedMachine machine;
  REQUIRE(machine.make_dir("/q/work/tree/deep", true).ok());
  REQUIRE(machine.put("/q/work/tree/deep/f", "x").ok());
  bool has_link = false;
  SUBCASE("no name is left") {}
  SUBCASE("a name is left") {
    has_link = true;
    REQUIRE(machine.link("/q/work/tree/deep/f", "/q/work/f") == Code::ok);
  }
  REQUIRE(machine.remove("/q/work/tree", true) == Code::ok);
  REQUIRE(machine.take(machine.work).ok());
  Outcome outcome;
  for (int steps = 0; steps < 4 && !outcome.is_transient; ++steps) {
    outcome = machine.apply(PruneOrphans{1000});
  }
  CHECK(outcome.is_transient == has_link);
}

}  // namespace
}  // namespace dfs
