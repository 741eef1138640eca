// What must happen when the faults have ended and the users are gone. Each failure is a fault.
#pragma once

#include "tests/sim/everything/stage.h"

namespace dfs::sim::everything {

// Takes back the operator's pauses and limits.
Done release_tasks(Stage& stage);
// Fills the cluster with small files, and removes nine of ten. Then a large file must fit.
Done thin_out_full_cluster(Stage& stage);
// No task has unfinished work, no move is open, and nothing waits for the packer. It returns
// whether the run may go on.
bool await_end_of_jobs(Stage& stage);
// Removes all files, versions, snapshots and history. Then the nodes must free all blocks.
Done empty_cluster(Stage& stage);

}  // namespace dfs::sim::everything
