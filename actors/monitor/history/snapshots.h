// Snapshots: states of directories that are kept. One is a row that names a log entry. It needs all
// values that the rows of its tree had after that entry, which are there anyway; when their history
// would be forgotten, they stay, and are noted under the snapshot (expire_history.cc).
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "actors/monitor/history/snapshot_search.h"
#include "actors/monitor/tree/moments.h"
#include "actors/monitor/tree/versioned_rows.h"

namespace dfs {

// The row for a snapshot of this directory, if `who` may make one. It lacks a name and a time.
Result<SnapshotRow> draft_snapshot(Rows& rows, const std::string& path, const Requester& who);
// `too_large` unless the requester may add a snapshot.
Result<void> check_room_for_snapshot(VersionedRows& rows);
// Keeps the state after this command. `exists` if the name is taken.
Result<void> add_snapshot(VersionedRows& rows, SnapshotRow row);
void drop_snapshot(VersionedRows& rows, Snapshot snapshot);

// Which former values snapshots need.
class Pins {
 public:
  explicit Pins(Rows& rows) : rows_(rows) {}

  Result<void> load();
  bool any() const { return !kept_.empty() || first_indexed_ != kNoEntry; }
  // One that was deleted, and may still have values noted under it.
  std::optional<LogIndex> deleted() const { return deleted_; }
  // The oldest snapshot that needs the former value in that history row, or nothing.
  Result<std::optional<LogIndex>> needed_by(const std::string& history, const HistoryRow& row);
  // So much was read to find out that a command should leave the rest to the next one.
  bool is_enough() const { return inside_.size() + search_.looks() >= kLooksMax; }

 private:
  static constexpr size_t kLooksMax = 4096;
  // Of a former value: what it was the row of, where that was, and from when on.
  struct Former {
    Ino ino = 0;
    Ino parent = 0;
    LogIndex since = 0;
    bool several_names = false;
    bool may_be_directory = true;
  };
  Result<Former> former(const std::string& history, const HistoryRow& row) const;
  Result<LogIndex> oldest_indexed(const Former& former, EntrySpan span);
  // These two ask one snapshot from before the index.
  Result<bool> needs(const Snapshot& snapshot, const Former& former);
  Result<bool> is_inside(const Snapshot& snapshot, Ino directory);

  Rows& rows_;
  std::vector<Snapshot> kept_;  // from before the index; the oldest first
  LogIndex first_indexed_ = kNoEntry;
  std::optional<LogIndex> deleted_;
  SnapshotSearch search_{rows_};
  std::map<std::pair<LogIndex, Ino>, bool> inside_;  // directories that were looked up
};

}  // namespace dfs
