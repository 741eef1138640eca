// Joins the nodes, heads and gateways of a status into machines, and names them.
#pragma once

#include <vector>

#include "actors/monitor/leader/leadership.h"

namespace dfs {

// A status must fit into one message. So further disks are left out.
inline constexpr size_t kListedDisksMax = 1024;

// In the order of their names. A head that does not lead knows no gateways.
std::vector<MachineStatus> list_machines(const Leadership& head, const ClusterStatus& status);

}  // namespace dfs
