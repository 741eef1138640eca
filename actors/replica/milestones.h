// The milestones in a table, and what they say of another member's timeline (timelines.md).
#pragma once

#include <span>
#include <vector>

#include "actors/replica/replica_rows.h"
#include "actors/table.h"
#include "messages/raft.h"

namespace dfs {

// Adds the rows if the entry is a milestone, and returns it. They follow from the applied rows
// alone, so the hash leaves them out.
Result<Milestone> add_milestone(Table& table, const LogEntry& entry, const AppliedRow& before,
                                const AppliedRow& after, Batch& batch);

Result<Milestone> last_milestone(Table& table);
// Up to `limit` milestones after the entry `after`, in order.
Result<std::vector<Milestone>> milestones_after(Table& table, LogIndex after, size_t limit);

// Whether a member has applied entries that the history of this table lacks. `last` is its last
// milestone, and not beyond this table.
Result<bool> has_other_entries(Table& table, const Milestone& last, LogIndex applied);

// The last of these milestones that the table has too, with the same hash. Empty if there is none.
Result<Milestone> last_common_milestone(Table& table, std::span<const Milestone> theirs);

}  // namespace dfs
