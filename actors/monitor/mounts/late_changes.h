// Keeps a change from an ended session from replacing the work of other clients (../fencing.md).
#pragma once

#include <string>

#include "actors/monitor/tree/tree.h"
#include "actors/monitor/tree/versioned_rows.h"

namespace dfs {

// Call it before a change of a mount. `carrier` is the session that brings the change.
Result<void> admit_origin(VersionedRows& rows, const ChangeOrigin& origin, uint64_t carrier);

// These two pass each change that is not late.
Result<void> check_no_later_work(const VersionedRows& rows, const InodeRow& inode,
                                 const std::string& path);
// For a name that the change makes, replaces or removes.
Result<void> check_no_later_work(VersionedRows& rows, const Place& place, const std::string& path);

}  // namespace dfs
