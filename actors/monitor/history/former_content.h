// The objects that former versions of files name, and when they die.
//
// An object that becomes content of a file stays that until other content takes its place. So the
// versions that name it follow each other: together they are one reason for it to live, which ends
// with the last of them, for they are let go of in their order. A version that stays when its turn
// has come (a snapshot needs it, or a retention is longer) holds its objects: it is a reason of its
// own from then on.
#pragma once

#include <string>

#include "actors/monitor/content/table_objects.h"

namespace dfs {

class FormerContent {
 public:
  explicit FormerContent(VersionedRows& rows) : rows_(rows) {}

  // The version in that history row, or its content, is let go of. The caller changes the row.
  Result<void> release(const std::string& history, const HistoryRow& row, const InodeRow& version);
  // The same, and the row tells from now on all but the content. Returns how many bytes only that
  // version needed.
  Result<uint64_t> forget(const std::string& history, HistoryRow row, InodeRow version);
  // Its turn has come, and it stays.
  Result<void> hold(const std::string& history, HistoryRow row, const InodeRow& version);

  // For a user who wants the bytes gone, and not only their space.
  void forget_for_good() { reasons_.forget_for_good(); }

 private:
  Result<std::optional<InodeRow>> next_version(const std::string& history);

  VersionedRows& rows_;
  Reasons reasons_{rows_};
};

// When the last value of that row ended that is in history; 0: there is none.
Result<LogIndex> last_end(VersionedRows& rows, const std::string& key);
// The version of a file that a history row of an inode holds.
Result<InodeRow> version_in(const HistoryRow& row);

}  // namespace dfs
