// A restore from the vault begins with one machine. So each pool begins with one copy, and gets its
// former shape again as machines join (../vault.md).
#pragma once

#include <string>

#include "actors/monitor/rows/cluster_view.h"
#include "actors/monitor/rows/vault_rows.h"
#include "actors/monitor/tree/versioned_rows.h"

namespace dfs {

// Makes all groups empty, and gives each pool one copy on any disk.
Result<void> lose_shapes(VersionedRows& rows, const ClusterView& cluster);
// Whether RegainShape would change the pool now.
bool can_regain(const ClusterView& cluster, const WantedShape& wanted);
// For the status: what the pool still lacks.
std::string shape_text(const ClusterView& cluster, const WantedShape& wanted);

}  // namespace dfs
