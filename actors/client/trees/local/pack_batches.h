// Which files of a put go into one pack.
#pragma once

#include <deque>
#include <vector>

#include "actors/client/trees/local/file_transfers.h"

namespace dfs::trees {

using MoveBatch = std::vector<const Move*>;

// A file of this size could be a member of a pack.
bool fits_into_pack(const Move& move);
// The files have enough bytes for a pack of their own. Fewer bytes wait on the heads for others.
bool is_worth_a_pack(const MoveBatch& batch);
// Keeps the order. `by_directory`: two directories may belong to two pools, so they share no pack.
std::deque<MoveBatch> batches_for_packs(const MoveBatch& moves, bool by_directory);

}  // namespace dfs::trees
