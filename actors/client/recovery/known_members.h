// Which members of a pack that a restore has found are small objects of the restored table.
#pragma once

#include <vector>

#include "broker/calls.h"
#include "broker/task.h"
#include "messages/cluster/holdings.h"
#include "messages/packs/pack_format.h"

namespace dfs {

// One element for each entry of the table; its `object` is 0 if the heads do not know the member.
// `calls` and `table` must outlive the flow.
Task<Result<std::vector<ObjectFacts>>> known_members(Calls* calls,
                                                     const std::vector<PlacedEntry>* table);

}  // namespace dfs
