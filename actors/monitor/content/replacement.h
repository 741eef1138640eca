// Background work never makes data less safe. New bytes replace old ones only when they
// have all copies or shards of their pool, however low `min_copies` is. The first packing, the
// rewrite of a pack or of a fragmented file, and each move ask here: for the plan, and in the log.
#pragma once

#include "actors/monitor/rows/cluster_view.h"
#include "actors/monitor/tree/versioned_rows.h"
#include "messages/raft.h"

namespace dfs {

enum class Replacement {
  // A cluster with fewer machines than the pool has copies still does this. It never had more.
  repack,
  // The nodes delete the old blocks of an object only when the pool has all its copies.
  move,
};

// For the plan of the upload.
uint32_t copies_to_replace(const ClusterView& cluster, const PoolView& pool, Replacement kind);

// The same upload, but its commit fails with `stale_map` unless the blocks have all copies.
Result<CommitFile> with_all_copies(VersionedRows& rows, CommitFile upload, Replacement kind);

}  // namespace dfs
