// `dfs_sim --kind growth` does the same with 300 nodes.
#include "tests/sim/growth/simulation.h"

#include <doctest/doctest.h>

namespace dfs::sim {

TEST_SUITE("sim") {
  TEST_CASE("a cluster that grows gets more groups, and spreads its old data over them") {
    for (const uint64_t seed : {1, 2}) {
      CAPTURE(seed);
      const Report report = simulate_growth(seed, 15, 8);
      for (const std::string& fault : report.findings.faults) FAIL_CHECK(fault);
      CHECK(report.objects_moved > 0);
    }
  }
}

}  // namespace dfs::sim
