#include "actors/gateway/common/door_probe.h"

#include <doctest/doctest.h>

#include "tests/broker/fake_bus.h"

namespace dfs::gateway {

namespace {

struct ProbedDoor {
  Result<KnockAnswer> knock(const OwnDoor&, const std::string& token, const std::string& bytes) {
    CHECK_FALSE(probe.has_sent(request));
    request.headers[kKnockHeader] = token;
    CHECK(probe.has_sent(request));
    return wrong.value_or(KnockAnswer{200, bytes});
  }

  FakeBus bus;
  Calls calls{bus};
  HttpRequest request;
  std::optional<Result<KnockAnswer>> wrong;
  DoorProbe probe{bus,
                  calls,
                  std::chrono::minutes(1),
                  [] { return std::vector<OwnDoor>(1, OwnDoor{"a:80"}); },
                  [] { return ProbeTarget(); },
                  std::bind_front(&ProbedDoor::knock, this)};
};

}  // namespace

TEST_SUITE("gateway") {
  TEST_CASE_FIXTURE(ProbedDoor,
                    "a door fails its probe from the second miss until its next answer") {
    wrong = Error{Code::unavailable, "gives no answer"};
    bus.advance(std::chrono::minutes(1));
    CHECK(probe.failure().empty());
    bus.advance(DoorProbe::kAgainAfter);
    CHECK(probe.failure() == "its door a:80 gives no answer");
    wrong.reset();
    bus.advance(DoorProbe::kAgainAfter);
    CHECK(probe.failure().empty());
    bus.advance(std::chrono::seconds(59));
    CHECK(bus.jobs_begun == 3);
    CHECK_FALSE(probe.has_sent(request));
    CHECK_FALSE(probe.has_sent(HttpRequest()));
  }

  TEST_CASE_FIXTURE(ProbedDoor, "a door passes its probe only with the bytes that it got") {
    const auto failure_after = [this](int status, const char* body) {
      wrong = KnockAnswer{status, body};
      bus.advance(std::chrono::minutes(2));
      return probe.failure();
    };
    CHECK(failure_after(200, "ok") == "its door a:80 gives back other bytes than it got");
    CHECK(failure_after(404, "") == "its door a:80 answers with the status 404");
    CHECK(failure_after(502, "it is broken") == "its door a:80 stores nothing: it is broken");
    CHECK(failure_after(204, "").empty());
  }
}

}  // namespace dfs::gateway
