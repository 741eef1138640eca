// The index of snapshots: by their directories, and by their paths. So the work for one directory
// does not grow with the snapshots of the others.
//
// It has the snapshots from feature level 11 on. The earlier ones are few, and come first in the
// table.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "actors/monitor/tree/moments.h"
#include "actors/monitor/tree/versioned_rows.h"

namespace dfs {

inline constexpr LogIndex kNoEntry = UINT64_MAX;

// The log entries from `from` on, and before `until`.
struct EntrySpan {
  LogIndex from = 0;
  LogIndex until = kNoEntry;
};

void index_snapshot(VersionedRows& rows, const Snapshot& snapshot);
// It was deleted. The index remembers it for first_deleted_snapshot(), until erase_snapshot().
void unindex_snapshot(VersionedRows& rows, const Snapshot& snapshot);
// A deleted snapshot keeps nothing any more.
Result<void> erase_snapshot(VersionedRows& rows, LogIndex snapshot);

struct EarlierSnapshots {
  std::vector<Snapshot> all;  // the oldest first, with the deleted ones
  bool indexed_follow = false;
};
Result<EarlierSnapshots> unindexed_snapshots(Rows& rows);

// These four know only indexed snapshots.
Result<std::optional<LogIndex>> first_deleted_snapshot(Rows& rows);
// The oldest in the span that is of this directory, or of one below it then; else kNoEntry.
Result<LogIndex> first_snapshot_below(Rows& rows, Ino directory, EntrySpan span);
// The oldest first.
Result<std::vector<LogIndex>> snapshots_of_directory(Rows& rows, Ino directory);
Result<std::vector<LogIndex>> snapshots_of_path(Rows& rows, const std::string& path);

// All that have the path: of itself or of a directory above it. It knows the earlier ones too.
Result<std::vector<LogIndex>> snapshots_with_path(Rows& rows, const std::string& path);

}  // namespace dfs
