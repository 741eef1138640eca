#include "actors/monitor/mounts/past_reads.h"

#include <algorithm>

#include "actors/monitor/history/snapshot_index.h"
#include "actors/monitor/mounts/inode_paths.h"
#include "actors/monitor/mounts/mount_sessions.h"
#include "actors/monitor/mounts/operations.h"
#include "actors/monitor/mounts/snapshot_gates.h"
#include "actors/monitor/tree/operations.h"
#include "actors/monitor/tree/whole_rows.h"
#include "messages/reasons.h"

namespace dfs {

namespace {

constexpr size_t kSnapshotsReached = 200;  // for one answer

size_t names_in_path(const std::string& path) {
  return path == "/" ? 0 : static_cast<size_t>(std::ranges::count(path, '/'));
}

// The rows of a removed tree look alive until they are pruned.
Result<bool> was_removed_by(Rows& rows, Ino directory, const Moment& at) {
  DFS_VALUE(const auto orphan, rows.get<OrphanRow>(keys::orphan(directory)));
  return orphan && (at.index != 0 ? orphan->ended <= at.index : orphan->ended_ms <= at.time_ms);
}

// For errors. The heads do not know the names between the top and the inode.
std::string rough_path(const PastPlace& place) {
  if (place.name.empty()) return place.top;
  return (place.top == "/" ? "" : place.top) + "/…/" + place.name;
}

}  // namespace

template <class Answer>
auto PastReads::answer_about(const PastPlace& place, const Answer& answer) {
  return answer_whole(rows_, place.at, place.top, last_, who_,
                      [&](Rows& then) -> decltype(answer(then, Found())) {
                        DFS_VALUE(Found found, find_below_top(then, place));
                        return answer(then, std::move(found));
                      });
}

Result<Found> PastReads::find_below_top(Rows& then, const PastPlace& place) {
  DFS_CHECK(check_within(who_, place.top));
  DFS_VALUE(Found found, find(then, place.top, who_));
  if (found.ino != place.in) {
    DFS_VALUE(found, climb_to_top(then, place, found.ino));
  }
  const bool is_itself = place.name.empty() && found.ino != kRootIno;
  DFS_CHECK(check_shown(then, place, is_itself ? found.inode.parent : found.ino));
  if (place.name.empty()) return found;
  DFS_CHECK(check_rights(who_, found.inode, kMaySearch, place.top));
  DFS_VALUE(const auto entry, then.get<EntryRow>(keys::entry(found.ino, place.name)));
  if (!entry) return no_such_path(rough_path(place));
  DFS_VALUE(InodeRow inode, then.require<InodeRow>(keys::inode(entry->ino)));
  return Found{entry->ino, std::move(inode)};
}

// Each inode knows its directory. Its name is not needed, and old rows lack it.
Result<Found> PastReads::climb_to_top(Rows& then, const PastPlace& place, Ino top) {
  DFS_VALUE(auto inode, then.get<InodeRow>(keys::inode(place.in)));
  if (!inode || inode->links == 0) return stale_inode(place.in);
  Result<void> passable;
  size_t steps = 0;
  for (Ino child = place.in, parent = inode->parent; child != top;) {
    DFS_VALUE(const bool removed, was_removed_by(then, child, place.at));
    if (removed || child == kRootIno || ++steps > kDeepPathBytesMax) return stale_inode(place.in);
    DFS_VALUE(const auto directory, then.get<InodeRow>(keys::inode(parent)));
    if (!directory) return stale_inode(place.in);
    if (passable) passable = check_rights(who_, *directory, kMaySearch, place.top);
    child = std::exchange(parent, directory->parent);
  }
  DFS_CHECK(passable);
  return Found{place.in, std::move(*inode)};
}

// Whether .snapshots still shows the entries of that directory.
Result<void> PastReads::check_shown(Rows& then, const PastPlace& place, Ino directory) {
  if (!place.hidden) return {};
  DFS_VALUE(const auto snapshot, rows_.get<SnapshotRow>(keys::snapshot(place.at.index)));
  if (!snapshot || snapshot->deleted) return Error{Code::expired, "the snapshot was deleted"};
  std::vector<Ino> way;
  std::string path;
  while (directory != kRootIno && way.size() < kDeepPathBytesMax) {
    DFS_VALUE(const InodeRow inode, then.require<InodeRow>(keys::inode(directory)));
    way.push_back(std::exchange(directory, inode.parent));
    path.insert(0, "/" + inode.name);
  }
  DFS_VALUE(const bool off, are_snapshots_off(rows_, path.empty() ? "/" : path, std::move(way)));
  if (!off) return {};
  return Error{Code::denied,
               "an administrator has switched .snapshots off for this directory",
               {{"reason", reason::kRights}}};
}

Result<PastOpened> PastReads::open(const OpenPast& request, int64_t last_ms) {
  DFS_CHECK(check_within(who_, request.path));
  DFS_VALUE(Moment at, moment_in_log(rows_, request.at, request.path));
  // Later changes must not come into a time that has not ended.
  if (at.index == 0 && at.time_ms >= last_ms) at = {last_};
  DFS_VALUE(MountRoot root, answer_at(rows_, at, request.path, last_, [&](Rows& then) {
              return find_mount_root(then, {kRootIno, request.path}, who_);
            }));
  root.reply.read_only = true;
  return PastOpened{std::move(at), std::move(root.path), std::move(root.reply)};
}

Result<std::vector<LogIndex>> PastReads::candidates(const FindSnapshots& request,
                                                    const std::string& path) {
  if (request.index != 0) return std::vector{request.index};
  if (request.name.empty()) return snapshots_with_path(rows_, path);
  DFS_VALUE(const auto named, rows_.get<SnapshotNameRow>(keys::snapshot_name(request.name)));
  return named ? std::vector{named->index} : std::vector<LogIndex>();
}

// The kernel of a mount for all users checks the rights from this directory down. But on its way
// there, it has seen the directories of now. They may have been closed then.
Result<std::optional<PastReads::Reached>> PastReads::reach(LogIndex snapshot,
                                                           const Sought& sought) {
  const std::optional<Reached> nothing;
  PastRows then(rows_.table(), {snapshot}, last_);
  std::vector<Ino> way;
  const Result<Place> place = find_place(then, sought.path, superuser(), &way);
  if (place.code() == Code::corrupt || place.code() == Code::io_error) return place.error();
  if (!place || !place->entry || !place->is_directory()) return nothing;
  const Ino ino = place->entry->ino;
  DFS_VALUE(const InodeRow inode, then.require<InodeRow>(keys::inode(ino)));
  Reached reached{{{}, snapshot, 0, {}, true}};
  DFS_VALUE(reached.snapshot.info, full_info_of(then, ino, inode));
  reached.passes = may(sought.caller, inode, kMayRead) || may(sought.caller, inode, kMaySearch);
  for (size_t depth = sought.first_checked; depth < way.size(); ++depth) {
    DFS_VALUE(const InodeRow above, then.require<InodeRow>(keys::inode(way[depth])));
    if (all_may_search(above)) continue;
    reached.passes = reached.passes && may(sought.caller, above, kMaySearch);
    reached.snapshot.open_way = !sought.is_shared;
    if (sought.way.empty()) continue;
    if (depth < sought.way.size()) {
      DFS_VALUE(const InodeRow present, rows_.require<InodeRow>(keys::inode(sought.way[depth])));
      if (have_same_rights(above, present)) continue;
    }
    narrow_to_passers(reached.snapshot.info, above);
  }
  way.push_back(ino);
  DFS_VALUE(const bool off, are_snapshots_off(rows_, sought.path, std::move(way)));
  return off ? nothing : std::optional(std::move(reached));
}

Result<PastReads::Sought> PastReads::sought_by(const FindSnapshots& request) {
  Sought sought{request.path, who_, 0, request.as.named};
  if (sought.path.empty()) {
    DFS_VALUE(Located directory, locate(rows_, At{request.directory}, who_));
    DFS_CHECK(check_rights(who_, directory.inode, kMaySearch, directory.path));
    sought.path = std::move(directory.path);
  }
  DFS_CHECK(check_within(who_, sought.path));
  if (const char* why = bad_path(sought.path)) return Error{Code::bad_name, why};
  if (!request.as.named || !who_.admin) return sought;
  const Result<Located> root = locate(rows_, At{request.root}, who_);
  if (root && is_within(sought.path, root->path)) sought.first_checked = names_in_path(root->path);
  sought.caller.admin = who_.uid == kAdminUid;
  // The way ends early if a directory has gone.
  if (sought.caller.admin) (void)find_place(rows_, sought.path, who_, &sought.way);
  return sought;
}

Result<SnapshotsFound> PastReads::find_snapshots(const FindSnapshots& request) {
  DFS_VALUE(const Sought sought, sought_by(request));
  DFS_VALUE(const std::vector<LogIndex> all, candidates(request, sought.path));
  // A user may name any path, and must not learn what a closed directory had.
  const bool tells_of_closed = request.path.empty() || who_.admin;
  SnapshotsFound found{.path = sought.path, .none = true};
  size_t tried = 0;
  for (auto index = std::ranges::upper_bound(all, request.after); index != all.end(); ++index) {
    DFS_VALUE(auto row, rows_.get<SnapshotRow>(keys::snapshot(*index)));
    if (!row || row->deleted || !is_within(sought.path, row->path)) continue;
    if (request.second != 0 && row->created_ms / 1000 != request.second) continue;
    DFS_VALUE(std::optional<Reached> reached, reach(*index, sought));
    if (reached || !tells_of_closed) found.none = false;
    if (request.probes && !found.none) break;
    if (reached && reached->passes) {
      reached->snapshot.name = std::move(row->name);
      reached->snapshot.created_ms = row->created_ms;
      found.snapshots.push_back(std::move(reached->snapshot));
    } else if (reached && tells_of_closed && request.names_one()) {
      found.closed.push_back({{}, *index, 0, {reached->snapshot.info.ino, FileType::directory}});
    }
    if (++tried < kSnapshotsReached) continue;
    found.next = *index;
    break;
  }
  return found;
}

Result<StatReply> PastReads::look_up(const LookUpPast& request) {
  return answer_about(request.place, [&](Rows& then, Found found) -> Result<StatReply> {
    DFS_CHECK(check_rights(who_, found.inode, request.rights, rough_path(request.place)));
    const Ino parent = found.inode.parent;
    DFS_VALUE(StatReply reply, stat_of(then, std::move(found), who_));
    reply.parent = parent;
    return reply;
  });
}

Result<ListReply> PastReads::list(const ListPast& request) {
  return answer_about(request.place, [&](Rows& then, const Found& found) -> Result<ListReply> {
    const std::string path = rough_path(request.place);
    if (found.inode.type != FileType::directory) {
      return error_at(Code::not_directory, "not a directory", path);
    }
    DFS_CHECK(check_shown(then, request.place, found.ino));
    return list_entries(then, found.ino, {path, request.after}, who_);
  });
}

Result<XattrList> PastReads::read_xattrs(const ReadPastXattrs& request) {
  return answer_about(request.place, [&](Rows& then, const Found& found) {
    return readable_xattrs(then, found, who_);
  });
}

Result<SliceList> PastReads::read_slices(const ReadPastSlices& request, const ClusterView& cluster,
                                         const Unwrap& unwrap) {
  return answer_about(request.place, [&](Rows& then, const Found& file) -> Result<SliceList> {
    const std::string path = rough_path(request.place);
    DFS_CHECK(check_regular(file.inode.type, path));
    const bool runs = request.place.executes && request.as.named;
    DFS_CHECK(check_rights(who_, file.inode, runs ? kMaySearch : kMayRead, path));
    DFS_CHECK(check_content_kept(file.inode, path));
    DFS_CHECK(check_no_customer_key(file.inode, path));
    DFS_VALUE(SliceList slices, slices_of(then, cluster, file, request.range, unwrap));
    DFS_VALUE(slices.info.has_xattrs, has_xattrs(then, file.ino));
    slices.path = path;
    return slices;
  });
}

}  // namespace dfs
