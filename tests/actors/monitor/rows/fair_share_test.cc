// No user uses up a limit of the whole cluster.
#include "messages/fair_share.h"

#include "actors/monitor/history/forgetting.h"
#include "actors/monitor/leader/upload_leases.h"
#include "messages/doors/mounts.h"
#include "messages/snapshots.h"
#include "tests/actors/monitor/guarded_monitor.h"
#include "tests/actors/monitor/past_walk.h"

namespace dfs {
namespace {

struct SharingMachine : Past {
  SharingMachine() {
    const Member head{1, "", "", ""};
    REQUIRE(tell(ChangeMembers{{head}, 1, kServersLevel}).ok());
    REQUIRE(ask(MakeDir{"/all", false, 0777}).ok());
    REQUIRE(give("/all", 0777, 0) == Code::ok);
  }
  // How often this user can do it, in a new directory each time.
  size_t times(const Requester& by, const std::function<Code(const std::string&)>& take) {
    who = by;
    for (size_t count = 0;; ++count) {
      const std::string name = "d" + std::to_string(index);
      REQUIRE(make_dir("/all/" + name).ok());
      const Code code = take(name);
      if (code == Code::ok) continue;
      CHECK(code == Code::too_large);
      return count;
    }
  }
  void check_shares(size_t most, const std::function<Code(const std::string&)>& take) {
    const size_t first = times(user(1001), take);
    CHECK(first == most * 3 / 4);
    const size_t second = times(user(1002), take);
    CHECK(second == (3 * (most - first) + 3) / 4);
    CHECK(first + second + times(superuser(), take) == most);
  }
};

// Ada sends requests while the log stands still, until one is refused. Then Bob sends his.
template <Request R>
void check_queue_has_room_for_bob(const R& request) {
  GuardedMonitor test;
  test.open_root();
  test.join_nodes(3);
  test.bus.run_mode = FakeBus::RunMode::queued;
  test.as_ada();
  Code code = Code::ok;
  for (int i = 0; i < 20'000 && code != Code::busy; ++i) {
    test.tell(request);
    code = test.take_reply<R>().code();
  }
  REQUIRE(code == Code::busy);
  CHECK(test.code(Stat{"/"}) == (R::kType == Type::MakeDir ? Code::busy : Code::ok));
  CHECK(test.as_bob().code(Stat{"/"}) == Code::ok);
  test.tell(request);
  test.bus.run_mode = FakeBus::RunMode::immediate;
  while (!test.bus.jobs.empty()) test.bus.run_job();
  test.bus.advance(1s);
  CHECK(test.take_reply<R>().code() == Code::ok);
}

}  // namespace

TEST_SUITE("monitor") {
  TEST_CASE("shares: a user leaves room among the changes and reads that wait") {
    check_queue_has_room_for_bob(MakeDir{"/d", true, 0777});
  }

  TEST_CASE("shares: a user leaves room among the plans that wait") {
    PlanFile plan;
    plan.path = "/f";
    plan.size = 1;
    check_queue_has_room_for_bob(plan);
  }

  TEST_CASE("shares: a user gets three quarters of the trees that are being forgotten") {
    SharingMachine machine;
    ForgettingRow row;
    row.uid = 1001;
    Batch begun;
    for (uint64_t i = 0; i < 75; ++i)
      begun.put(keys::with_u64(keys::kForgetting, 1'000'000 + i), encode_row(row));
    REQUIRE(machine.table->write(begun, Durability::later).ok());
    for (const uint32_t uid : {1001, 1002}) {
      machine.who = user(uid);
      const std::string path = "/all/" + std::to_string(uid);
      REQUIRE(machine.make_dir(path).ok());
      CHECK(machine.ask(ForgetHistory{path}).code() == (uid == 1001 ? Code::busy : Code::ok));
    }
  }

  TEST_CASE("shares: a user gets three quarters of the snapshots that are left") {
    SharingMachine machine;
    constexpr size_t kLeft = 40;
    Batch others;
    for (size_t i = kLeft; i < kSnapshotsMax; ++i) {
      others.put(keys::snapshot_name(std::to_string(i)), encode_row(SnapshotNameRow()));
    }
    REQUIRE(machine.table->write(others, Durability::later).ok());
    machine.check_shares(kLeft, [&](const std::string& name) {
      CreateSnapshot request;
      request.name = name;
      request.path = "/all/" + name;
      return machine.ask(request).code();
    });
  }

  TEST_CASE("shares: a user gets three quarters of the retentions that are left") {
    SharingMachine machine;
    machine.check_shares(1000, [&](const std::string& name) {
      SetAttributes request;
      request.path = "/all/" + name;
      request.set_retention = true;
      request.retention_ms = 1000;
      return machine.ask(request).code();
    });
  }

  TEST_CASE("shares: a user gets three quarters of the mounts that are left") {
    SharingMachine machine;
    constexpr size_t kLeft = 40;
    TreeRow tree = machine.tree();
    tree.mounts = kMountsMax - kLeft;
    Batch others;
    others.put(keys::tree(), encode_row(tree));
    REQUIRE(machine.table->write(others, Durability::later).ok());
    machine.who = user(1001);
    size_t mounts = 0;
    while (machine.ask(OpenMount{}).ok()) ++mounts;
    CHECK(mounts == kLeft * 3 / 4);
    machine.who = user(1002);
    CHECK(machine.ask(OpenMount{}).ok());
  }

  TEST_CASE("shares: a user gets three quarters of the uploads, and gets ended ones back") {
    UploadLeases leases(8);
    ObjectId next = 1;
    while (leases.renew(next, user(1001))) ++next;
    CHECK(next == 7);
    CHECK(leases.renew(1, user(1001)));
    CHECK(leases.renew(100, user(1002)));
    CHECK(leases.renew(101, superuser()));
    CHECK(!leases.renew(102, superuser()));
    for (uint32_t tick = 0; tick <= kLeaseTicks; ++tick) leases.tick();
    CHECK(leases.renew(next, user(1001)));
  }
}

}  // namespace dfs
