// Gives one file new objects in place of some that it has (safety.md#a-file-gets-its-own-objects).
// All other files, and its former versions, keep the old ones.
#pragma once

#include "actors/monitor/jobs/rewriter.h"
#include "actors/monitor/moves/move_queue.h"

namespace dfs {

// Returns how many bytes it has stored. A file that is gone is no failure. `conflict` if a user
// changes the file meanwhile.
Task<Result<uint64_t>> rewrite_file(const Rewriter& tools, FileMove move, Rewriter::Gate gate);

}  // namespace dfs
