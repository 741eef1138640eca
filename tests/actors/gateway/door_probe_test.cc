#include "actors/gateway/common/door_probe.h"

#include <doctest/doctest.h>

#include "tests/broker/fake_bus.h"

namespace dfs::gateway {

TEST_SUITE("gateway") {
  TEST_CASE("a door fails its probe from the second miss until its next answer") {
    FakeBus bus;
    Result<void> answer(Code::unavailable, "gives no answer");
    DoorProbe probe(
        bus, std::chrono::minutes(1),
        [] {
          return std::vector<OwnDoor>(1, OwnDoor{"a:80", "/"});
        },
        [&answer](const OwnDoor&) { return answer; });
    bus.advance(std::chrono::minutes(1));
    CHECK(probe.failure().empty());
    bus.advance(DoorProbe::kAgainAfter);
    CHECK(probe.failure() == "its door a:80 gives no answer");
    answer = Result<void>();
    bus.advance(DoorProbe::kAgainAfter);
    CHECK(probe.failure().empty());
    bus.advance(std::chrono::seconds(59));
    CHECK(bus.jobs_begun == 3);
  }
}

}  // namespace dfs::gateway
