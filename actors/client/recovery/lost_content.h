// Finds the files that have lost blocks. People remove such files, so each finding needs a proof.
// The silence of a node is none.
#pragma once

#include <functional>

#include "actors/client/client.h"
#include "actors/client/fsck.h"

namespace dfs {

// What the search assumes of a node that the heads call down.
enum class DownNodes : uint8_t { hold_nothing, may_hold_blocks };

// Checks all files and all former content. `found` hears of each block without a good copy,
// perhaps more than once. If a silent node may have such a block, the search begins again. It ends
// with `unavailable` when that happens three times.
Task<Result<FsckSummary>> find_lost_content(Client& client, DownNodes down,
                                            std::function<void(const FsckFinding&)> found);

}  // namespace dfs
