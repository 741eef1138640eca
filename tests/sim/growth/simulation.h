// A cluster of three nodes gets more and more. No administrator acts. After each step, all nodes
// must come within 15 % of the mean, with each block where it belongs and nothing beside it.
#pragma once

#include <cstdint>

#include "tests/sim/simulation.h"

namespace dfs::sim {

// Odd seeds have two copies, and even ones a code. In the seeds 1 and 2 of each four, the three
// nodes get all the data. In the others, the data grows with the cluster.
Report simulate_growth(uint64_t seed, uint32_t nodes, uint32_t groups, bool verbose = false);

}  // namespace dfs::sim
