// Lets a HealthJudge try the cluster of a stage. Each function returns whether the run may go on.
#pragma once

#include "tests/sim/everything/stage.h"

namespace dfs::sim::everything {

bool has_no_finding(Stage& stage);
// It stops machines, and starts them again.
bool keeps_promises_of_health(Stage& stage);

}  // namespace dfs::sim::everything
