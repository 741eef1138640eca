#include "actors/monitor/history/snapshots.h"

#include "actors/monitor/history/operations.h"
#include "actors/monitor/rows/lease_guard.h"
#include "actors/monitor/tree/moments.h"
#include "actors/monitor/tree/operations.h"
#include "actors/monitor/tree/user_shares.h"
#include "messages/reasons.h"

namespace dfs {

namespace {

constexpr size_t kSnapshotsPage = 100;  // of a list; a path may have 4096 bytes

Result<size_t> count_snapshots(Rows& rows) {
  size_t count = 0;
  const std::string prefix(1, keys::kSnapshotName);
  DFS_CHECK(rows.scan(prefix, after_prefix(prefix), [&](auto, auto) {
    ++count;
    return true;
  }));
  return count;
}

Result<void> check_name(VersionedRows& rows, const std::string& name) {
  DFS_VALUE(const auto named, rows.get<SnapshotNameRow>(keys::snapshot_name(name)));
  if (!named) return {};
  return Error{Code::exists,
               "there is a snapshot " + shown(name) + " already; take another name, or delete it",
               {{"snapshot", name}}};
}

bool is_asked_for(const SnapshotRow& row, const ListSnapshots& request, const Requester& who) {
  return !row.deleted && check_within(who, row.path) && request.asks_for(row.name, row.path);
}

// Sets `next` if more follow.
Result<std::vector<Snapshot>> page_of_snapshots(Rows& rows, const ListSnapshots& request,
                                                const Requester& who, LogIndex& next) {
  std::vector<Snapshot> found;
  if (!request.name.empty()) {
    Result<Snapshot> named = find_snapshot(rows, request.name);
    if (!named && named.code() != Code::not_found) return named.error();
    if (named && is_asked_for(named->row, request, who)) found.push_back(std::move(*named));
    return found;
  }
  Result<void> read;
  const std::string prefix(1, keys::kSnapshot);
  const std::string from = keys::snapshot(request.after + 1);
  DFS_CHECK(rows.scan(from, after_prefix(prefix), [&](auto key, auto value) {
    if (found.size() == kSnapshotsPage) {
      next = found.back().index;
      return false;
    }
    auto row = decode<SnapshotRow>(value);
    if (!row) read = row.error();
    if (row && is_asked_for(*row, request, who))
      found.push_back({read_u64(key, 1), std::move(*row)});
    return read.ok();
  }));
  DFS_CHECK(read);
  return found;
}

}  // namespace

Result<SnapshotRow> draft_snapshot(Rows& rows, const std::string& path, const Requester& who) {
  SnapshotRow row;
  DFS_VALUE(const Place place, find_place(rows, path, who, &row.way));
  if (!place.entry) return no_such_path(path);
  if (!place.is_directory()) {
    return error_at(Code::not_directory,
                    "a snapshot is of a directory with all below, not of a file", path);
  }
  row.ino = place.entry->ino;
  DFS_VALUE(const InodeRow inode, rows.require<InodeRow>(keys::inode(row.ino)));
  if (!owns(who, inode))
    return not_allowed(who, inode, "may not make a snapshot of", "owner", path);
  row.path = path;
  row.uid = inode.uid;
  row.by_uid = who.uid;
  row.by = who.user;
  return row;
}

Result<void> check_room_for_snapshot(VersionedRows& rows) {
  DFS_VALUE(const size_t count, count_snapshots(rows));
  const size_t most = rows.level() < kServersLevel ? kFormerSnapshotsMax : kSnapshotsMax;
  if (count < most) {
    return check_share_of_user<SnapshotRow>(
        rows, {keys::kSnapshot, most, "snapshots", "delete one that is not needed"}, count,
        [&](const SnapshotRow& row) { return !row.deleted && row.by_uid == rows.requester().uid; });
  }
  return Error{Code::too_large,
               "there are " + std::to_string(most) +
                   " snapshots, which is the most that there may be; delete one that is not needed",
               {{"limit", std::to_string(most)}}};
}

Result<void> add_snapshot(VersionedRows& rows, SnapshotRow row) {
  DFS_CHECK(check_name(rows, row.name));
  LeaseGuard::note_whole_tree(rows, row.ino);
  DFS_CHECK(finish_all_versions(rows));
  row.created_ms = rows.time_ms();
  row.indexed = rows.level() >= kServersLevel;
  index_snapshot(rows, {rows.index(), row});
  rows.put(keys::snapshot(rows.index()), row);
  rows.put(keys::snapshot_name(row.name), SnapshotNameRow{rows.index()});
  rows.note("snapshot-created", {{"snapshot", row.name}, {"path", row.path}});
  return {};
}

// Its name is free at once. The row stays until what only it kept is forgotten.
void drop_snapshot(VersionedRows& rows, Snapshot snapshot) {
  SnapshotRow& row = snapshot.row;
  row.deleted = true;
  unindex_snapshot(rows, snapshot);
  rows.note("snapshot-deleted", {{"snapshot", row.name}, {"path", row.path}});
  rows.erase<SnapshotNameRow>(keys::snapshot_name(row.name));
  rows.put(keys::snapshot(snapshot.index), std::move(row));
}

Result<CreateSnapshotReply> create_snapshot(VersionedRows& rows, const CreateSnapshot& request) {
  DFS_CHECK(check_changes(rows.requester(), request.path));
  DFS_VALUE(SnapshotRow row, draft_snapshot(rows, request.path, rows.requester()));
  DFS_CHECK(check_name(rows, request.name));  // also when there is no room
  DFS_CHECK(check_room_for_snapshot(rows));
  row.name = request.name;
  DFS_CHECK(add_snapshot(rows, std::move(row)));
  return CreateSnapshotReply{rows.receipt()};
}

Result<DeleteSnapshotReply> delete_snapshot(VersionedRows& rows, const DeleteSnapshot& request) {
  const Requester& who = rows.requester();
  auto snapshot = find_snapshot(rows, request.name);
  if (!snapshot) return snapshot.error();
  const SnapshotRow& row = snapshot->row;
  DFS_CHECK(check_changes(who, row.path));
  if (!who.admin && who.uid != row.uid && who.uid != row.by_uid) {
    return Error{
        Code::denied,
        "the snapshot " + shown(row.name) + " is of uid " + std::to_string(row.uid) +
            "; ask them or an administrator to delete it",
        {{"reason", reason::kRights}, {"right", "owner"}, {"owner", std::to_string(row.uid)}}};
  }
  drop_snapshot(rows, std::move(*snapshot));
  return DeleteSnapshotReply{rows.receipt()};
}

Result<SnapshotList> list_snapshots(Rows& rows, const ListSnapshots& request, LogIndex last,
                                    const Requester& who) {
  SnapshotList list;
  DFS_VALUE(const std::vector<Snapshot> found, page_of_snapshots(rows, request, who, list.next));
  for (const Snapshot& each : found) {
    // Whoever could not read the directory is not told of it.
    const Moment at{each.index, 0, {}};
    const auto seen = answer_at(rows, at, each.row.path, last,
                                [&](Rows& then) { return find(then, each.row.path, who); });
    const SnapshotRow& row = each.row;
    if (!seen && seen.code() != Code::denied) return seen.error();
    const bool is_own = who.uid == row.uid || who.uid == row.by_uid;
    if (seen && (is_own || may(who, seen->inode, kMayRead))) {
      list.snapshots.push_back(
          {row.name, row.path, each.index, row.created_ms, row.by, row.uid, row.schedule != 0});
    }
  }
  return list;
}

}  // namespace dfs
