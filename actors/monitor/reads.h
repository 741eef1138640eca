// Questions answered from the rows alone, without a log entry; each in a file of its own. When they
// are asked decides how current they are: inside Replica::read() they are linearizable.
#pragma once

#include "actors/monitor/cluster_view.h"
#include "actors/monitor/past_rows.h"
#include "actors/monitor/snapshots.h"
#include "actors/monitor/tree.h"
#include "messages/doors/mounts.h"
#include "messages/events.h"
#include "messages/links.h"
#include "messages/namespace.h"
#include "messages/quotas.h"
#include "messages/snapshots.h"
#include "messages/tasks.h"
#include "messages/xattrs.h"

namespace dfs {

Result<StatReply> stat(Rows& rows, const Stat& request, const Requester& who);
Result<StatReply> stat_of(Rows& rows, Found found, const Requester& who);
// Removes the attributes that only administrators see.
void hide_xattrs(const Requester& who, std::vector<Xattr>& xattrs);
// Whoever may read the directory and not search it is told names and types alone.
Result<ListReply> list(Rows& rows, const List& request, const Requester& who);
Result<ResolvePathReply> resolve_path(Rows& rows, const ResolvePath& request, const Requester& who);
Result<XattrList> get_xattrs(Rows& rows, const GetXattrs& request, const Requester& who);
Result<OpenFileReply> open_file(Rows& rows, const ClusterView& cluster, const OpenFile& request,
                                const Requester& who);
// What the path stood for, and when; `then` are the rows in which its directories are looked for.
Result<HistoryList> history(Rows& rows, Rows& then, const GetHistory& request,
                            const Requester& who);
// What happened at a path and below it, as far as `who` may know of it.
Result<ReadEventsReply> read_changes(Rows& rows, LogIndex applied, const ReadChanges& request,
                                     const Requester& who);
Result<SnapshotList> list_snapshots(Rows& rows, const ListSnapshots& request, LogIndex last,
                                    const Requester& who);
Result<QuotaList> list_quotas(Rows& rows, const ListQuotas& request, const Requester& who);

// Questions of mounts. `who` acts for the caller of the request already.
Result<StatReply> look_up(Rows& rows, const LookUp& request, const Requester& who);
Result<ListReply> read_directory(Rows& rows, const ReadDirectory& request, const Requester& who);
Result<XattrList> read_xattrs(Rows& rows, const ReadXattrs& request, const Requester& who);
// `raw`: the space of all nodes, before it is divided by the copies. `heads` tells their room.
Result<RoomReply> get_room(Rows& rows, const GetRoom& request, const Requester& who, RoomReply raw,
                           const HeadList& heads);
Result<FileLockReply> test_file_lock(Rows& rows, const TestFileLock& request, const Requester& who);
Result<RenewMountReply> news_for(Rows& rows, const RenewMount& request, const Requester& who);
Result<MountList> list_mounts(Rows& rows, const ListMounts& request, const Requester& who);
// Opens a secret that is wrapped with the key of a pool.
using Unwrap =
    std::function<Result<std::string>(const std::string& purpose, const std::string& wrapped)>;
// The objects of the answer have no grants yet.
Result<SliceList> read_slices(Rows& rows, const ClusterView& cluster, const ReadSlices& request,
                              const Requester& who, const Unwrap& unwrap);
// The same for a file that the caller has found and checked.
Result<SliceList> slices_of(Rows& rows, const ClusterView& cluster, const Found& file,
                            const FileRange& range, const Unwrap& unwrap);

// What a removal of the node would be refused for, and which groups would lose something with it.
Result<ChangeNodeReply> try_removal(Rows& rows, NodeId node);

// Answers from the rows as they were at `at`, or from those of now. `path`: what is asked about.
// `last`: the last entry they have seen.
template <class Answer>
auto answer_at(Rows& rows, const Moment& at, const std::string& path, LogIndex last,
               const Answer& answer) -> decltype(answer(rows)) {
  if (at.is_now()) return answer(rows);
  const Result<Moment> moment = moment_in_log(rows, at, path);
  if (!moment) return moment.error();
  PastRows then(rows.table(), *moment, last);
  if (const Result<void> known = then.check_known(path); !known) return known.error();
  return answer(then);
}

}  // namespace dfs
