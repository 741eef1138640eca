// When a line counts as congested.
#include "broker/runtime/line_gauge.h"

#include <doctest/doctest.h>

namespace dfs {
namespace {

TEST_CASE("congestion: each sign counts on a remote line, and none on a local line") {
  const Instant now(std::chrono::hours(1));
  Congestion::Sample sample{Congestion::kRemote, Congestion::kQueued - Duration(1)};
  CHECK_FALSE(Congestion().judge(sample, now));
  SUBCASE("full queues") {
    sample.long_trip = Congestion::kQueued;
  }
  SUBCASE("losses of an upload") {
    sample.retransmits = true;
  }
  SUBCASE("losses of a download") {
    sample.out_of_order = 1;
  }
  CHECK(Congestion().judge(sample, now));
  sample.fastest_trip -= Duration(1);
  CHECK_FALSE(Congestion().judge(sample, now));
}

TEST_CASE("congestion: a gap in a download counts for as long as TCP may pause") {
  const Instant now(std::chrono::hours(1));
  Congestion congestion;
  Congestion::Sample sample{.fastest_trip = Congestion::kRemote, .out_of_order = 3};
  CHECK(congestion.judge(sample, now));
  CHECK(congestion.judge(sample, now + Line::kStallMax - Duration(1)));
  CHECK_FALSE(congestion.judge(sample, now + Line::kStallMax));
  ++sample.out_of_order;
  CHECK(congestion.judge(sample, now + Line::kStallMax));
}

}  // namespace
}  // namespace dfs
