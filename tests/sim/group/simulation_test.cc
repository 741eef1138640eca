// Whole histories of a group. Each seed that ever found a fault stays here, with what it found.
#include "tests/sim/group/simulation.h"

#include <doctest/doctest.h>

using namespace dfs;
using namespace dfs::sim;

namespace {

void check_seed(uint64_t seed) {
  const GroupOptions options = draw_group_options(seed);
  CAPTURE(seed);
  CAPTURE(options.describe());
  const GroupReport report = simulate_group(options);
  for (const std::string& fault : report.findings.faults) FAIL_CHECK(fault);
  CHECK(report.trace_hash == simulate_group(options).trace_hash);
  CHECK(report.findings.operations > 0);
  CHECK(report.undecided == 0);
}

}  // namespace

TEST_SUITE("sim_group") {
  TEST_CASE("a group in fair weather does all that its clients ask for") {
    for (const uint32_t members : {1, 3, 5}) {
      GroupOptions options;
      options.seed = members;
      options.members = members;
      options.replica.group = "registers";
      REQUIRE_FALSE(options.faulty());
      const GroupReport report = simulate_group(options);
      CAPTURE(members);
      for (const std::string& fault : report.findings.faults) FAIL_CHECK(fault);
      CHECK(report.findings.unknown == 0);
      CHECK(report.leaders == 1);
      CHECK(report.undecided == 0);
    }
  }

  TEST_CASE("a group keeps its promises through everything that goes wrong") {
    for (const uint64_t seed : {1, 2, 3, 4, 5}) check_seed(seed);
    check_seed(1427);  // a pre-vote of an old term started an election within the lease
    // A candidate returns to an older disk before any other member has heard of its term.
    check_seed(149921777002111);
    // A write begins amid the faults, and its time is up just after they have ended.
    check_seed(268026232007594);
    check_seed(104755491000879);  // the founder dies before it has written its first entry
    check_seed(212742926005493);  // a needed voter waits for the snapshot of a former leader
    check_seed(254520823006712);  // a new member led before any heartbeat had told it the time
    check_seed(254520823010076);  // the same just after the founding
    check_seed(135528699011761);  // the leader took a request, and refused its duplicate
    check_seed(135528699012427);  // a small step of the clock made a large one count at once
    check_seed(135528699027005);  // a follower took the old commit of a new leader for fresh
  }
}
