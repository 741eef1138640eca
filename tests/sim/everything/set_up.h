// Gives a new cluster the pools, directories, quotas and tokens of its scenario.
#pragma once

#include "tests/sim/everything/operator.h"
#include "tests/sim/everything/user.h"

namespace dfs::sim::everything {

// With log-ins, this comes before any other request.
Done log_in_as_administrator(Stage& stage);
Done make_pools(Stage& stage);
Done make_tree(Stage& stage, Operator& administrator);
// With log-ins, it gets a token. That is often for one directory.
Task<Result<Seat>> make_seat(Stage& stage, Seat::Way way);
// Stores packs of small files below kBallast until these have so many bytes, or until the cluster
// is full. It returns whether the cluster is full.
Task<Result<bool>> add_ballast(Stage& stage, uint64_t bytes_max);

}  // namespace dfs::sim::everything
