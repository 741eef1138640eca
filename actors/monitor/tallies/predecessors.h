// Finds the predecessors (rows/predecessor_rows.h) in the rows that a command has changed.
#pragma once

#include "actors/monitor/rows/predecessor_rows.h"

namespace dfs {

// An object with blocks.
struct ChangedObject {
  ObjectId id = 0;
  std::optional<ObjectRow> before = {};  // nothing: it did not live
  std::optional<ObjectRow> now = {};
};

// Writes the rows for the successors and the new packs among the changes, and returns those
// objects. It must come before the death of the former objects is noted.
Result<std::vector<ObjectId>> note_predecessors(PendingRows& rows,
                                                const std::vector<ChangedObject>& changes);

// The vault has the object, or will never get it. Its predecessors go with the points so far.
Result<void> release_predecessors(PendingRows& rows, ObjectId id);

}  // namespace dfs
