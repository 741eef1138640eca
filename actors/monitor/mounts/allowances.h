// Where a write-back mount may queue changes, and the room that the heads set aside for them
// (Allowance in messages/doors/leases.h).
//
// The row of a lease names the quotas that have set the room of one queue aside. No counter follows
// the queue. A command that would take this room meets the lease (lease_guard.h), and the answer to
// each batch says whether the room is there once more.
#pragma once

#include <vector>

#include "actors/monitor/rows/tree_leases.h"
#include "actors/monitor/tree/versioned_rows.h"

namespace dfs {

// Adds an owner to the row of a write lease. `conflict` where the mount must not queue.
Result<Allowance> allow_queue(VersionedRows& rows, MountId mount, Ino directory, uint32_t owner,
                              LeaseRow& lease);

// The leases of the mount that may lack the room for another queue after its present batch.
Result<std::vector<Ino>> exhausted_leases(VersionedRows& rows, MountId mount);

}  // namespace dfs
