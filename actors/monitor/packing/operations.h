// The search for older small objects that belong into packs (packs.md).
#pragma once

#include "actors/monitor/rows/commands.h"
#include "actors/monitor/rows/pack_rows.h"
#include "actors/monitor/tree/versioned_rows.h"

namespace dfs {

// Operations.
Result<Pruned> queue_small_objects(VersionedRows& rows, const QueueSmallObjects& request);

}  // namespace dfs
