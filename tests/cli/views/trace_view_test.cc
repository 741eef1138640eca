#include "cli/views/trace_view.h"

#include <doctest/doctest.h>

#include "messages/blocks.h"
#include "messages/namespace.h"

using namespace dfs;
using namespace dfs::cli;

namespace {

Span span(const std::string& actor, bool asked, const std::string& peer, Type type,
          uint64_t request, int64_t began_us, int64_t took_us) {
  Span span;
  span.actor = actor;
  span.asked = asked;
  span.peer = peer;
  span.type = static_cast<uint16_t>(type);
  span.request = request;
  span.began_us = began_us;
  span.took_us = took_us;
  return span;
}

}  // namespace

TEST_SUITE("cli") {
  TEST_CASE("the tree has what was asked on behalf of a request below it") {
    const std::vector<Span> own = {
        span("client/1", true, "monitor/1", Type::PlanFile, 1, 1000, 2000),
        span("client/1", true, "storage/1", Type::WriteBlock, 2, 3000, 5000),
        span("client/1", true, "storage/1", Type::WriteBlock, 3, 3500, 7000)};
    std::vector<Span> others = {
        span("storage/1", false, "client/1", Type::WriteBlock, 2, 90'000, 4000),
        span("storage/1", false, "client/1", Type::WriteBlock, 3, 90'500, 6000),
        span("storage/1", true, "storage/2", Type::WriteBlock, 9, 90'100, 1000)};
    others[0].disk_us = others[1].disk_us = 3000;
    others[2].parent = 2;
    const auto lines = trace_lines(own, others);
    REQUIRE(lines.size() == 3);
    CHECK(lines[0] == "+0.00 ms  PlanFile to monitor/1: 2.00 ms");
    CHECK(lines[1] ==
          "+2.00 ms  WriteBlock to storage/1, 2 times: 6.00 ms each; on the way 1.00 ms, in queue "
          "0.00 ms, on disk 3.00 ms");
    CHECK(lines[2] == "  +0.10 ms  WriteBlock to storage/2: 1.00 ms");
  }

  TEST_CASE("what went wrong is said, and a type that nobody knows has its number") {
    Span lost = span("client/1", true, "monitor", Type::Stat, 1, 0, -1);
    lost.attempts = 2;
    Span refused = span("client/1", true, "monitor/1", static_cast<Type>(9999), 2, 10, 1000);
    refused.failed = true;
    const auto lines = trace_lines({lost, refused}, {});
    REQUIRE(lines.size() == 2);
    CHECK(lines[0] == "+0.00 ms  Stat to monitor: no answer yet; asked again");
    CHECK(lines[1] == "+0.01 ms  message 9999 to monitor/1: 1.00 ms; refused");
    CHECK(trace_lines({}, {}).empty());
  }
}
