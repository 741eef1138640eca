// Moments in which a mount was writing.
#include "actors/monitor/mounts/whole_moments.h"

#include "tests/actors/mount/mounted_machine.h"

namespace dfs {
namespace {

struct WrittenMoment : MountedMachine {
  WrittenMoment() {
    REQUIRE(make_dir("/quiet").ok());
    time_ms = (version_period_of(time_ms) + 1) * kUnfinishedMsMax;
    REQUIRE(write(file, 0, "old") == Code::ok);
    by_entry.index = index;
    by_time.time_ms = time_ms++;
  }
  Result<MomentChecked> check(const CheckMoment& request) {
    Rows rows(*table);
    return check_moment(rows, request, {index, time_ms}, superuser());
  }

  Ino file = make("/f");
  Moment by_entry;
  Moment by_time;
};

TEST_CASE("moments: one may change until all versions are finished, or its period ends") {
  WrittenMoment machine;
  CHECK(machine.check({machine.by_entry})->may_change);
  CHECK(machine.check({machine.by_time})->may_change);
  CHECK(machine.check({{0, INT64_MAX}})->last == machine.index);
  SUBCASE("a reader") {
    REQUIRE(machine.ask(FinishAllVersions()).ok());
    CHECK_FALSE(machine.check({machine.by_entry})->may_change);
  }
  SUBCASE("the clock") {
    machine.time_ms = (version_period_of(machine.time_ms) + 1) * kUnfinishedMsMax;
  }
  REQUIRE(machine.write(machine.file, 0, "new") == Code::ok);
  CHECK_FALSE(machine.check({machine.by_time})->may_change);
  CHECK(machine.check({machine.by_entry, "/"}).ok());
  CHECK(machine.check({machine.by_time, "/"}).ok());
}

TEST_CASE("moments: one that was amended is whole only for other directories") {
  WrittenMoment machine;
  REQUIRE(machine.write(machine.file, 0, "new") == Code::ok);
  REQUIRE(machine.rename("/f", "/quiet/f") == Code::ok);
  for (const Moment& at : {machine.by_entry, machine.by_time}) {
    CHECK(machine.check({at, "/"}).code() == Code::conflict);
    CHECK(machine.check({at, "/quiet"}).ok());
  }
}

TEST_CASE("moments: the check goes through many events in pages") {
  WrittenMoment machine;
  for (uint32_t i = 0; i <= kEventsMax; ++i) {
    machine.time_ms = machine.by_time.time_ms;
    REQUIRE(machine.write(machine.file, 0, "new") == Code::ok);
  }
  const Result<MomentChecked> first = machine.check({machine.by_entry, "/"});
  REQUIRE(first.ok());
  CHECK(machine.check({machine.by_entry, "/", first->next}).code() == Code::conflict);
}

TEST_CASE("moments: without their events, only the end of a period counts as whole") {
  WrittenMoment machine;
  REQUIRE(machine.make_dir("/later").ok());
  machine.repeat(TrimEvents{machine.index + 1, 1000});
  CHECK(machine.check({machine.by_time}).ok());
  CHECK(machine.check({machine.by_time, "/"}).code() == Code::conflict);
  const Moment end{0, version_period_of(machine.time_ms) * kUnfinishedMsMax - 1};
  CHECK(machine.check({end, "/"}).ok());
}

}  // namespace
}  // namespace dfs
