// The heads of an empty cluster are lost while new files move into another format.
#pragma once

#include "tests/sim/everything/stage.h"

namespace dfs::sim::everything {

// A rebuild must give each file its path and its content. It returns whether that has held.
bool rebuild_amid_moves(Stage& stage);

}  // namespace dfs::sim::everything
