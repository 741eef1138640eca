// Changes and the locks of the lock actor, which are in the same log: the entry of a change looks
// whether they let it be made (UnderLocks in messages/namespace.h).
#pragma once

#include <string>
#include <vector>

#include "actors/monitor/tree/versioned_rows.h"
#include "messages/locks.h"

namespace dfs {

// `locked` while somebody else holds, or waits for, one of the targets; `denied` when the owner is
// another user's.
Result<void> check_free(const lock::LockTable& locks, const UnderLocks& under,
                        const std::vector<LockTarget>& targets, const std::string& user);

// The fence with which a change of the targets is made: `fence`, as the client says, or that of a
// lock which begins with this entry. Errors: as above, and `fenced` when an own lock has ended.
Result<uint64_t> pass_locks(const VersionedRows& rows, const UnderLocks& under,
                            const std::vector<LockTarget>& targets, uint64_t fence);

}  // namespace dfs
