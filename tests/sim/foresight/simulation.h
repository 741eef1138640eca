// Compares what a write-back mount accepts with what the heads accept. No process fails but storage
// nodes, so no lease breaks. The heads must then refuse no queued change, whatever other clients
// fill and change. In the end, each file that was closed without an error has its bytes.
#pragma once

#include "tests/sim/everything/scenario.h"
#include "tests/sim/simulation.h"

namespace dfs::sim::foresight {

everything::Scenario draw_scenario(uint64_t seed);
Report simulate(const everything::Scenario& scenario, bool verbose = false);

}  // namespace dfs::sim::foresight
