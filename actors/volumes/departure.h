// Takes servers out of a cluster that gets smaller. It needs an administrator.
#pragma once

#include <functional>
#include <vector>

#include "actors/client/client.h"

namespace dfs::volumes {

// Says why the cluster cannot do without these nodes, whose blocks have `moving_bytes`:
// `too_few_nodes` or `no_space`.
Result<void> check_rest(const ClusterStatus& status, const std::vector<NodeId>& leaving,
                        uint64_t moving_bytes);

// Checks the rest, drains all nodes for which `leaves` is true, and removes each one when no group
// needs it. It may be repeated. After `wait` it fails with `conflict`, and the drains go on.
Task<Result<void>> retire_nodes(Client& client, std::function<bool(const NodeView&)> leaves,
                                Duration wait);

}  // namespace dfs::volumes
