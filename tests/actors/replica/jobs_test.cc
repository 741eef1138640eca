#include "actors/replica/jobs.h"

#include <doctest/doctest.h>

#include "tests/broker/fake_bus.h"

namespace dfs {

TEST_SUITE("jobs of a replica") {
  TEST_CASE("a callback that gives up the owner ends before the owner does") {
    FakeBus bus;
    Jobs jobs(bus);
    auto owner = std::make_shared<int>();
    const std::weak_ptr<int> seen = owner;
    jobs.hold(owner);
    bool was_held = false;
    const auto give_up = [&] {
      owner.reset();
      was_held = !seen.expired();
    };
    SUBCASE("of a timer") {
      jobs.after(Duration::zero(), give_up);
    }
    SUBCASE("of work in the pool") {
      jobs.run([] {}, give_up);
    }
    CHECK(seen.use_count() == 1);
    bus.advance();
    CHECK(was_held);
    CHECK(seen.expired());
  }

  TEST_CASE("nothing is called back after stop()") {
    FakeBus bus;
    Jobs jobs(bus);
    int calls = 0;
    jobs.after(Duration::zero(), [&] { ++calls; });
    jobs.run([] {}, [&] { ++calls; });
    jobs.stop();
    bus.advance();
    CHECK(calls == 0);
  }
}

}  // namespace dfs
