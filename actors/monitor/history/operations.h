// What keeps and forgets the past, and the questions about it.
#pragma once

#include "actors/monitor/rows/commands.h"
#include "actors/monitor/tree/versioned_rows.h"
#include "messages/cluster/space.h"
#include "messages/doors/activity.h"
#include "messages/events.h"
#include "messages/snapshots.h"

namespace dfs {

// Operations.
Result<CreateSnapshotReply> create_snapshot(VersionedRows& rows, const CreateSnapshot& request);
Result<DeleteSnapshotReply> delete_snapshot(VersionedRows& rows, const DeleteSnapshot& request);
Result<ForgetHistoryReply> forget_history(VersionedRows& rows, const ForgetHistory& request);
Result<Pruned> forget_former(VersionedRows& rows, const ForgetFormer& request);
Result<Yielded> yield_history(VersionedRows& rows, const YieldHistory& request);
Result<Pruned> expire_history(VersionedRows& rows, const ExpireHistory& request);
Result<Pruned> trim_events(VersionedRows& rows, const TrimEvents& request);

// Questions.

// What the path stood for, and when; `then` are the rows in which its directories are looked for.
Result<HistoryList> history(Rows& rows, Rows& then, const GetHistory& request,
                            const Requester& who);
// What happened at a path and below it, as far as `who` may know of it.
Result<ReadEventsReply> read_changes(Rows& rows, LogIndex applied, const ReadChanges& request,
                                     const Requester& who);
Result<ActivityPage> read_activity(Rows& rows, LogIndex applied, const ReadActivity& request,
                                   const Requester& who);
Result<SnapshotList> list_snapshots(Rows& rows, const ListSnapshots& request, LogIndex last,
                                    const Requester& who);
// Whether expire_history() has anything to do at the time `now_ms`.
Result<bool> any_history_to_expire(Rows& rows, int64_t before_ms, int64_t now_ms);

}  // namespace dfs
