// Whole histories with everything on. Each seed that ever found a fault stays here.
#include "tests/sim/everything/simulation.h"

#include <doctest/doctest.h>

namespace dfs::sim::everything {

TEST_SUITE("sim") {
  TEST_CASE("with everything on, a seed gives the same history each time") {
    const Scenario scenario = draw_scenario(6);
    CHECK(simulate(scenario).trace_hash == simulate(scenario).trace_hash);
  }
}

}  // namespace dfs::sim::everything
