// Whole lists of snapshots and of their schedules, from the pages of the heads.
#pragma once

#include <vector>

#include "actors/client/client.h"
#include "messages/doors/schedules.h"
#include "messages/snapshots.h"

namespace dfs {

// The oldest first. It applies the filters also if the heads are too old for them.
Task<Result<std::vector<SnapshotView>>> all_snapshots(Client& client, ListSnapshots request);
// By path. Heads that know no schedules have none.
Task<Result<std::vector<SnapshotSchedule>>> all_snapshot_schedules(Client& client);

}  // namespace dfs
