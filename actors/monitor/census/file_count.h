// The second half of a count: which files need the blocks that cannot be read.
#pragma once

#include "actors/monitor/census/harm_search.h"
#include "actors/monitor/census/trouble_list.h"

namespace dfs {

// Adds the present files, the former versions in buckets, and what only snapshots keep.
Task<Result<void>> count_troubled_files(const Leadership& head, HarmSearch& harms,
                                        TroubleList& found);

}  // namespace dfs
