#include "actors/monitor/mounts/nameless.h"

#include <algorithm>

#include "actors/monitor/history/former_content.h"
#include "actors/monitor/mounts/callers.h"
#include "actors/monitor/mounts/inode_paths.h"
#include "actors/monitor/mounts/mount_sessions.h"
#include "actors/monitor/mounts/operations.h"
#include "actors/monitor/rows/past_rows.h"
#include "actors/monitor/tree/operations.h"
#include "actors/monitor/tree/quotas.h"

namespace dfs {

namespace {

Error removed_for_good(Ino ino) {
  return Error{Code::expired,
               "inode " + std::to_string(ino) + " was removed, and history no longer has it"};
}

Result<void> charge_all(VersionedRows& rows, const NamelessRow& row, Usage more, bool enforced) {
  for (const Blob& key : row.quotas) {
    DFS_CHECK(charge_quota(rows, key.bytes, row.since, more, enforced));
  }
  return {};
}

// The row of a file that has no name from now on, charged to the quotas. `then` has its
// directories.
Result<NamelessRow> begin_nameless(VersionedRows& rows, Rows& then, const Located& file,
                                   bool enforced) {
  NamelessRow row{file.path, {}, rows.index(), {Blob{keys::quota_of_user(file.inode.uid)}}, {}};
  for (Ino at = file.inode.parent; at != 0;) {
    DFS_VALUE(const InodeRow directory, then.require<InodeRow>(keys::inode(at)));
    DFS_VALUE(const auto quota, rows.get<QuotaRow>(keys::quota_of_directory(at)));
    if (quota) row.quotas.push_back({keys::quota_of_directory(at)});
    if (row.pool.empty()) row.pool = directory.pool;
    at = at == kRootIno ? 0 : directory.parent;
  }
  DFS_CHECK(charge_all(rows, row, usage_of(file.inode), enforced));
  return row;
}

Result<void> end_nameless(VersionedRows& rows, Ino ino, const InodeRow& inode,
                          const NamelessRow& row) {
  rows.erase<NamelessRow>(nameless_key(ino));
  return charge_all(rows, row, {-usage_of(inode).bytes, -1}, false);
}

// `then`: the rows just before the file ended, with the log entry `ended`.
Result<NamelessRow> revive(VersionedRows& rows, PastRows& then, Located file, LogIndex ended) {
  if (file.inode.content_forgotten) return removed_for_good(file.ino);
  DFS_VALUE(NamelessRow row, begin_nameless(rows, then, file, false));
  DFS_VALUE(const auto xattrs, then.get<XattrRow>(keys::xattrs(file.ino)));
  if (xattrs) rows.put(keys::xattrs(file.ino), *xattrs);

  const std::string history = keys::history(keys::inode(file.ino), ended);
  DFS_VALUE(HistoryRow former, rows.require<HistoryRow>(history));
  former.holds = true;
  rows.put(history, std::move(former));
  Reasons reasons(rows);
  reasons.add(file.inode.slices);
  DFS_CHECK(reasons.settle());
  file.inode.links = 0;
  rows.put(keys::inode(file.ino), std::move(file.inode));
  return row;
}

// Whoever could reach the file when it was removed may keep it. Each read and write checks rights.
Result<NamelessRow> find_or_revive(VersionedRows& rows, Ino ino) {
  const Requester& who = rows.requester();
  DFS_VALUE(auto row, rows.get<NamelessRow>(nameless_key(ino)));
  if (row && row->is_kept_for(who)) return std::move(*row);
  DFS_VALUE(const LogIndex ended, last_end(rows, keys::inode(ino)));
  if (ended == 0) return removed_for_good(ino);
  PastRows then(rows.table(), Moment{ended - 1}, rows.index() - 1);
  Result<Located> file = locate_content(then, At{ino}, who, 0);
  if (!file) return is_stale(file.error()) ? removed_for_good(ino) : file.error();
  if (row) return std::move(*row);
  return revive(rows, then, std::move(*file), ended);
}

}  // namespace

bool NamelessRow::is_kept_for(const Requester& who) const {
  const auto theirs = [&](const NamelessHolder& holder) { return holder.user == who.user; };
  return is_within(path, who.below) && std::any_of(holders.begin(), holders.end(), theirs);
}

Result<void> add_nameless(VersionedRows& rows, MountId mount, const Found& file,
                          const std::string& directory) {
  DFS_CHECK(session_of(rows, mount, rows.requester()));
  const std::string path = (directory == "/" ? "" : directory) + "/#" + std::to_string(file.ino);
  DFS_VALUE(NamelessRow row, begin_nameless(rows, rows, {file, path}, true));
  row.holders.push_back({mount, rows.requester().user});
  row.unborn = true;
  rows.put(nameless_key(file.ino), std::move(row));
  rows.amend(keys::inode(file.ino), file.inode);
  return set_held(rows, mount, file.ino, true);
}

// History gets no row: the file was in no earlier state of the tree.
Result<void> give_first_name(VersionedRows& rows, Located file, const Place& place) {
  DFS_VALUE(const NamelessRow row, rows.require<NamelessRow>(nameless_key(file.ino)));
  if (!row.unborn) return no_such_path(file.path);
  InodeRow& inode = file.inode;
  DFS_CHECK(end_nameless(rows, file.ino, inode, row));
  inode.links = 1;
  inode.parent = place.parent;
  inode.name = place.name;
  rows.note_writer(inode);
  inode.since = rows.index();
  inode.since_ms = inode.changed_ms = rows.time_ms();
  inode.unfinished = false;
  rows.amend(keys::inode(file.ino), inode);
  return count(rows, 1, 0);
}

Result<bool> keeps_nameless(Rows& rows, MountId mount, Ino ino) {
  DFS_VALUE(const auto row, rows.get<NamelessRow>(nameless_key(ino)));
  const auto its = [&](const NamelessHolder& holder) { return holder.mount == mount; };
  return row && std::any_of(row->holders.begin(), row->holders.end(), its);
}

Result<void> charge_nameless(VersionedRows& rows, Ino ino, int64_t bytes) {
  DFS_VALUE(const NamelessRow row, rows.require<NamelessRow>(nameless_key(ino)));
  return charge_all(rows, row, {bytes, 0}, true);
}

Result<MountChanged> keep_file(VersionedRows& rows, const KeepFile& request) {
  DFS_CHECK(session_of(rows, request.mount, rows.requester()));
  DFS_CHECK(act_for(rows, request.as));
  DFS_VALUE(const auto inode, rows.get<InodeRow>(keys::inode(request.ino)));
  if (inode && inode->links > 0) {
    const Result<Located> file = locate(rows, At{request.ino}, rows.requester());
    if (!file && !is_stale(file.error())) return file.error();
    return MountChanged{rows.receipt(), !file.ok()};
  }
  DFS_VALUE(NamelessRow row, find_or_revive(rows, request.ino));
  std::erase_if(row.holders, [&](const auto& holder) { return holder.mount == request.mount; });
  const uint64_t most = rows.level() < kServersLevel ? kFormerMountsMax : kMountsMax;
  if (row.holders.size() >= most) return MountChanged{rows.receipt(), true};  // some ended
  row.holders.push_back({request.mount, rows.requester().user});
  rows.put(nameless_key(request.ino), std::move(row));
  DFS_CHECK(set_held(rows, request.mount, request.ino, true));
  return MountChanged{rows.receipt()};
}

Result<void> release_nameless(VersionedRows& rows, MountId mount, Ino ino) {
  DFS_VALUE(auto row, rows.get<NamelessRow>(nameless_key(ino)));
  if (!row) return {};
  std::erase_if(row->holders, [&](const auto& holder) { return holder.mount == mount; });
  if (!row->holders.empty()) {
    rows.put(nameless_key(ino), std::move(*row));
    return {};
  }
  DFS_VALUE(const InodeRow inode, rows.require<InodeRow>(keys::inode(ino)));
  DFS_CHECK(end_nameless(rows, ino, inode, *row));
  rows.discard(keys::inode(ino));
  rows.discard(keys::xattrs(ino));
  Reasons reasons(rows);
  reasons.drop(inode.slices);
  return reasons.settle();
}

}  // namespace dfs
