// A cluster in which all features, all jobs and all doors meet. tests/simulator.md describes it.
#pragma once

#include "tests/sim/everything/scenario.h"
#include "tests/sim/simulation.h"

namespace dfs::sim::everything {

Report simulate(const Scenario& scenario, bool verbose = false);

}  // namespace dfs::sim::everything
