// Grants and ends leases (messages/doors/leases.h).
#pragma once

#include <vector>

#include "actors/monitor/tree/versioned_rows.h"
#include "messages/doors/mounts.h"

namespace dfs {

inline constexpr size_t kLeasePathBytesMax = 1024;  // each head keeps it in memory

// These grant nothing if a lease is not possible. The request then goes on without one.
Result<std::vector<LeaseGrant>> lease_new_directory(VersionedRows& rows, const MakeInode& request,
                                                    Ino directory);
Result<Lease> lease_locks(VersionedRows& rows, MountId mount, Ino file);

Result<void> end_leases(VersionedRows& rows, MountId mount);

// `conflict`. The mount should not ask for this lease again before that time is over.
Error no_lease(const std::string& why, int64_t again_ms);

}  // namespace dfs
