// Has the retired sealing keys, and reads the disks of the nodes. VaultWatch does so for the
// bucket.
#pragma once

#include "tests/sim/everything/stage.h"

namespace dfs::sim::everything {

// It is a fault if the archive shows a key what Stage::hidden_from hides from it.
void rob_archives(Stage& stage);

}  // namespace dfs::sim::everything
