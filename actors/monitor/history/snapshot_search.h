// Finds the oldest indexed snapshot that has an inode. It climbs from the inode, and asks the index
// for the snapshots of each directory above it. A directory may have moved, so each step of the
// climb holds for a span of log entries.
#pragma once

#include <map>
#include <vector>

#include "actors/monitor/history/snapshot_index.h"

namespace dfs {

class SnapshotSearch {
 public:
  explicit SnapshotSearch(Rows& rows) : rows_(rows) {}

  // Of the snapshots in the span; kNoEntry if none has it. Each has the files with several names.
  Result<LogIndex> oldest_with(Ino ino, EntrySpan span);
  size_t looks() const { return looks_; }  // at the table

 private:
  // For this span an inode was in `parent`.
  struct Stay {
    Ino parent = 0;
    EntrySpan span = {};
    bool several_names = false;
  };
  struct KnownInode {
    std::vector<LogIndex> snapshots;  // of itself
    Stay present;                     // of a directory that knows its name; else an empty span
  };

  Result<const KnownInode*> know(Ino ino);
  Result<std::optional<Stay>> version_after(Ino ino, LogIndex entry);
  Result<std::vector<Stay>> stays_by_history(Ino ino, EntrySpan span);

  Rows& rows_;
  std::map<Ino, KnownInode> known_;
  size_t looks_ = 0;
};

}  // namespace dfs
