// One run in which the cluster loses all its heads at a random moment, and is restored. The heads
// that kept their disks come back afterwards.
#pragma once

#include "tests/sim/simulation.h"

namespace dfs::sim {

Report simulate_loss_of_heads(const Options& options, bool verbose = false);

}  // namespace dfs::sim
