// The stored bytes of an object never change. So a move into another format makes a new object, the
// *successor*. The row that files name becomes a *forwarder* to it (../moves.md#another-format).
#pragma once

#include "actors/monitor/rows/object_kinds.h"
#include "actors/monitor/tree/versioned_rows.h"

namespace dfs {

struct NumberedObject {
  ObjectId id = 0;
  ObjectRow row = {};
};

// The object itself, or the successor of a forwarder.
Result<NumberedObject> follow_forwarder(Rows& rows, ObjectId named);

// Of an upload or a forwarder.
uint64_t content_size_of(const ObjectRow& row);

// `successor` has just got its row. The blocks that had the content until now are dead.
// Error: `invalid`, if the two cannot have the same content.
Result<void> forward_object(VersionedRows& rows, ObjectId named, ObjectId successor);

}  // namespace dfs
