// Schedules of snapshots. A schedule belongs to a directory at a path, and acts with the rights of
// who has set it.
#pragma once

#include <string>
#include <vector>

#include "actors/monitor/rows/commands.h"
#include "actors/monitor/tree/versioned_rows.h"
#include "messages/doors/schedules.h"

namespace dfs {

// Operations.
Result<SnapshotScheduled> set_snapshot_schedule(VersionedRows& rows,
                                                const SetSnapshotSchedule& request);
Result<Pruned> follow_schedule(VersionedRows& rows, const FollowSchedule& command);
// For those of earlier releases, when the heads reach feature level 12.
Result<void> anchor_stored_schedules(VersionedRows& rows);

// Questions.
Result<SnapshotScheduleList> list_snapshot_schedules(Rows& rows,
                                                     const ListSnapshotSchedules& request,
                                                     const Requester& who);

struct DueSchedules {
  std::vector<std::string> paths;
  std::string next = {};  // empty: no schedule follows
};
// Of a page of the schedules behind the path `after`: those for which FollowSchedule has work.
Result<DueSchedules> due_schedules(Rows& rows, const std::string& after, int64_t now_ms);

}  // namespace dfs
