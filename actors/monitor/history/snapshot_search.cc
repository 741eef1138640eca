#include "actors/monitor/history/snapshot_search.h"

#include <algorithm>

#include "actors/monitor/tree/names.h"

namespace dfs {

Result<LogIndex> SnapshotSearch::oldest_with(Ino first, EntrySpan whole) {
  LogIndex oldest = kNoEntry;
  std::vector<Stay> left = {{first, whole}};
  while (!left.empty()) {
    const Stay stay = left.back();
    left.pop_back();
    const EntrySpan span{stay.span.from, std::min(stay.span.until, oldest)};
    if (span.from >= span.until) continue;
    if (stay.several_names) {
      oldest = span.from;
      continue;
    }
    DFS_VALUE(const KnownInode* const inode, know(stay.parent));
    const auto own = std::ranges::lower_bound(inode->snapshots, span.from);
    if (own != inode->snapshots.end() && *own < span.until) oldest = *own;
    if (stay.parent == kRootIno) continue;
    if (inode->present.span.from <= span.from) {
      left.push_back({inode->present.parent, span});
      continue;
    }
    DFS_VALUE(const std::vector<Stay> stays, stays_by_history(stay.parent, span));
    left.insert(left.end(), stays.rbegin(), stays.rend());
  }
  return oldest;
}

// Most directories never move. The entry of one tells since when it has its name.
Result<const SnapshotSearch::KnownInode*> SnapshotSearch::know(Ino ino) {
  if (const auto found = known_.find(ino); found != known_.end()) return &found->second;
  ++looks_;
  KnownInode known{{}, {0, {kNoEntry}}};
  DFS_VALUE(known.snapshots, snapshots_of_directory(rows_, ino));
  if (ino != kRootIno) {
    DFS_VALUE(const auto inode, rows_.get<InodeRow>(keys::inode(ino)));
    if (inode && inode->type == FileType::directory && !inode->name.empty()) {
      DFS_VALUE(const auto entry, rows_.get<EntryRow>(keys::entry(inode->parent, inode->name)));
      if (entry && entry->ino == ino) known.present = {inode->parent, {entry->since}};
    }
  }
  return &(known_[ino] = std::move(known));
}

// The first version that is still kept, and had not ended with that entry.
Result<std::optional<SnapshotSearch::Stay>> SnapshotSearch::version_after(Ino ino, LogIndex entry) {
  ++looks_;
  const std::string key = keys::inode(ino);
  LogIndex ended = kNoEntry;
  std::string former;
  DFS_CHECK(rows_.scan(keys::history(key, entry + 1), after_prefix(keys::history_of(key)),
                       [&](auto history, auto value) {
                         ended = read_u64(history, history.size() - sizeof(LogIndex));
                         former = value;
                         return false;
                       }));
  std::optional<InodeRow> inode;
  if (ended == kNoEntry) {
    DFS_VALUE(inode, rows_.get<InodeRow>(key));
  } else {
    DFS_VALUE(const HistoryRow row, decode<HistoryRow>(former));
    DFS_VALUE(inode, decode<InodeRow>(row.value.bytes));
  }
  if (!inode) return std::optional<Stay>();
  return std::optional(Stay{inode->parent, {inode->since, ended}, has_several_names(*inode)});
}

// It looks only at versions that some snapshot has seen, and each stay begins with a snapshot. What
// a snapshot needs is kept. So an inode without a version was in no snapshot of that time.
Result<std::vector<SnapshotSearch::Stay>> SnapshotSearch::stays_by_history(Ino ino,
                                                                           EntrySpan span) {
  std::vector<Stay> stays;
  bool follows_last = false;
  while (true) {
    DFS_VALUE(const LogIndex snapshot, first_snapshot_below(rows_, kRootIno, span));
    if (snapshot == kNoEntry) return stays;
    DFS_VALUE(const std::optional<Stay> version, version_after(ino, snapshot));
    if (!version) return stays;
    if (version->span.from > snapshot) {
      span.from = version->span.from;
      follows_last = false;
      continue;
    }
    const LogIndex until = std::min(version->span.until, span.until);
    if (follows_last && stays.back().parent == version->parent && !version->several_names) {
      stays.back().span.until = until;
    } else {
      stays.push_back({version->parent, {snapshot, until}, version->several_names});
    }
    if (version->several_names) return stays;
    span.from = until;
    follows_last = true;
  }
}

}  // namespace dfs
