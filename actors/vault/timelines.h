// Which timeline a restore means if it names none (README.md). All of it is pure.
#pragma once

#include <vector>

#include "messages/cluster/vault.h"

namespace dfs::vault {

// Both take the timelines in their order.

// Leaves out each restore from which an administrator has taken the vault back with `vault resume`.
std::vector<VaultTimeline> without_overruled(std::vector<VaultTimeline> timelines);

// Whether the last timeline continues the `newest` point of each other one. Otherwise each side of
// the fork has changes that the other lacks.
bool is_one_line(const std::vector<VaultTimeline>& timelines);

}  // namespace dfs::vault
