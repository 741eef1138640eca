// Lists every block on the storage nodes, and puts files and groups together from them
// (assembly.h).
#pragma once

#include <functional>
#include <optional>
#include <vector>

#include "actors/client/assembly.h"
#include "broker/calls.h"
#include "broker/task.h"
#include "messages/cluster.h"
#include "messages/pool_keys.h"

namespace dfs {

struct InventoryOptions {
  std::vector<NodeView> nodes;
  std::vector<PoolKeyView> keys = {};  // to read the paths and packs of encrypted files
  // The monitor has its files, and so many groups. Only the objects that it does not know become
  // files, and dead blocks do not count.
  std::optional<size_t> known_groups = {};
  std::function<void(const char* phase, uint64_t copies)> progress = {};
  std::map<GroupId, ErasureCode> known_bands = {};  // with `known_groups`, by their first slots
  // In place of those two. The inventory then also takes the blocks of other groups, and follows
  // what has moved.
  std::optional<ClusterMap> restored = {};
};

// `calls` must outlive the flow. Fails when a node cannot be listed to its end.
Task<Result<Assembled>> take_inventory(Bus* bus, Calls* calls, InventoryOptions options);

}  // namespace dfs
