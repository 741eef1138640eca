#include <algorithm>

#include "actors/monitor/history/snapshots.h"
#include "actors/monitor/rows/past_rows.h"
#include "actors/monitor/tree/names.h"

namespace dfs {

Result<void> Pins::load() {
  DFS_VALUE(EarlierSnapshots earlier, unindexed_snapshots(rows_));
  for (Snapshot& each : earlier.all) {
    if (each.row.deleted && !deleted_) deleted_ = each.index;
    if (!each.row.deleted) kept_.push_back(std::move(each));
  }
  if (!earlier.indexed_follow) return {};
  DFS_VALUE(first_indexed_, first_snapshot_below(rows_, kRootIno, {}));
  if (deleted_) return {};
  DFS_VALUE(deleted_, first_deleted_snapshot(rows_));
  return {};
}

Result<Pins::Former> Pins::former(const std::string& history, const HistoryRow& row) const {
  const std::string key = keys::row_of_history(history);
  if (key[0] == keys::kInode) {
    auto inode = decode<InodeRow>(row.value.bytes);
    if (!inode) return inode.error();
    return Former{read_u64(key, 1), inode->parent, inode->since, has_several_names(*inode),
                  inode->type == FileType::directory};
  }
  if (key[0] == keys::kXattrs) {
    const auto xattrs = decode<XattrRow>(row.value.bytes);
    if (!xattrs) return xattrs.error();
    const Ino ino = read_u64(key, 1);
    return Former{ino, ino, xattrs->since};  // its inode knows the directory
  }
  auto entry = decode<EntryRow>(row.value.bytes);
  if (!entry) return entry.error();
  return Former{entry->ino, read_u64(key, 1), entry->since, false,
                entry->type == FileType::directory};
}

Result<std::optional<LogIndex>> Pins::needed_by(const std::string& history, const HistoryRow& row) {
  const LogIndex ended = read_u64(history, history.size() - sizeof(LogIndex));
  if ((kept_.empty() ? first_indexed_ : kept_.front().index) >= ended)
    return std::optional<LogIndex>();
  const auto its = former(history, row);
  if (!its) return its.error();
  const auto first = std::partition_point(
      kept_.begin(), kept_.end(), [&](const Snapshot& each) { return each.index < its->since; });
  for (auto at = first; at != kept_.end() && at->index < ended; ++at) {
    const auto needed = needs(*at, *its);
    if (!needed) return needed.error();
    if (*needed) return std::optional(at->index);
  }
  if (first_indexed_ >= ended) return std::optional<LogIndex>();
  DFS_VALUE(const LogIndex oldest, oldest_indexed(*its, {its->since, ended}));
  return oldest == kNoEntry ? std::nullopt : std::optional(oldest);
}

// By the same rule as needs().
Result<LogIndex> Pins::oldest_indexed(const Former& former, EntrySpan span) {
  DFS_VALUE(span.from, first_snapshot_below(rows_, kRootIno, span));
  if (span.from == kNoEntry || former.several_names) return span.from;
  LogIndex on_way = kNoEntry;
  if (former.may_be_directory) {
    DFS_VALUE(on_way, first_snapshot_below(rows_, former.ino, span));
  }
  if (former.ino == kRootIno) return on_way;
  DFS_VALUE(const LogIndex above,
            search_.oldest_with(former.parent, {span.from, std::min(span.until, on_way)}));
  return std::min(on_way, above);
}

// The directory, the way to it, and what was in it. A file with several names may have been in it.
Result<bool> Pins::needs(const Snapshot& snapshot, const Former& former) {
  const std::vector<Ino>& way = snapshot.row.way;
  if (former.ino == snapshot.row.ino || former.several_names) return true;
  if (std::find(way.begin(), way.end(), former.ino) != way.end()) return true;
  return is_inside(snapshot, former.parent);
}

// Whether the directory was the snapshot's or somewhere below it. What a snapshot needs of the way
// up is there; a directory of which nothing is known any more was therefore outside.
Result<bool> Pins::is_inside(const Snapshot& snapshot, Ino directory) {
  std::vector<Ino> passed;
  PastRows then(rows_.table(), Moment{snapshot.index, 0, {}}, snapshot.index);
  std::optional<bool> inside;
  for (Ino at = directory; !inside;) {
    const auto known = inside_.find({snapshot.index, at});
    if (known != inside_.end()) {
      inside = known->second;
    } else if (at == snapshot.row.ino) {
      inside = true;
    } else if (at == kRootIno) {
      inside = false;
    } else {
      passed.push_back(at);
      auto inode = then.get<InodeRow>(keys::inode(at));
      if (!inode) return inode.error();
      if (!*inode) inside = false;
      if (*inode && has_several_names(**inode)) inside = true;
      if (*inode) at = (*inode)->parent;
    }
  }
  for (const Ino each : passed) inside_[{snapshot.index, each}] = *inside;
  return *inside;
}

}  // namespace dfs
