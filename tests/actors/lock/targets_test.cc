// One sender at a time has a target of events.
#include <doctest/doctest.h>

#include "tests/actors/lock/machine.h"

namespace dfs::lock {

TEST_SUITE("lock") {
  TEST_CASE("a target goes to the next sender after a release or its lease, with its place") {
    TestLockMachine machine;
    const auto hold = [&](uint64_t sender, LogIndex entry, bool releases = false) {
      return *machine.tell<TargetHeld>(KeepTarget{{"/s3", "hook"}, sender, {entry}, releases});
    };
    CHECK(hold(1, 0).held);
    CHECK(hold(1, 40).place.entry == 40);
    CHECK(hold(1, 0).place.entry == 40);
    CHECK(!hold(2, 99).held);
    CHECK(!hold(2, 99, true).held);
    CHECK(machine.tell<TargetHeld>(KeepTarget{{"/s3", "other"}, 2, {}})->held);

    machine.time_ms += kTargetLeaseMs;
    const TargetHeld taken = hold(2, 99);
    CHECK(taken.held);
    CHECK(taken.place.entry == 40);
    CHECK(!hold(1, 50).held);
    CHECK(!hold(2, 60, true).held);
    CHECK(hold(1, 50).place.entry == 60);
  }
}

}  // namespace dfs::lock
