// Finds the predecessors (rows/predecessor_rows.h) in the rows that a command has changed.
#pragma once

#include <set>

#include "actors/monitor/rows/predecessor_rows.h"

namespace dfs {

// An object with blocks.
struct ChangedObject {
  ObjectId id = 0;
  std::optional<ObjectRow> before = {};  // nothing: it did not live
  std::optional<ObjectRow> now = {};
};

// The small objects whose bytes have left the heads with this command.
std::vector<ObjectId> gone_from_heads(const PendingRows& rows);

// Writes the rows for the new objects among the changes that have older content, and returns those
// objects. It must come before the death of the former objects is noted. `newest` is a point.
Result<std::set<ObjectId>> note_predecessors(PendingRows& rows,
                                             const std::vector<ChangedObject>& changes,
                                             const VaultPoint& newest);
// Erases the FileRangesRows of these small objects.
Result<void> forget_file_ranges(PendingRows& rows, const std::vector<ObjectId>& objects);

// The vault has the object, or will never get it. Its predecessors go with the points so far.
Result<void> release_predecessors(PendingRows& rows, ObjectId id);
// Only its source points.
Result<void> release_source_points(PendingRows& rows, ObjectId id);

}  // namespace dfs
