// Finds what has changed at a path between two moments.
#pragma once

#include <optional>

#include "actors/client/trees/tracker.h"

namespace dfs::trees {

// A name that was added, removed, or has other content. A directory stands for all below it.
struct Difference {
  std::string path;
  std::optional<InodeInfo> before;
  std::optional<InodeInfo> after;
};

// Calls `found` for each difference, in the order of a walk. `not_found` if neither moment has the
// path.
Task<Result<void>> compare(Client& client, std::string path, Moment before, Moment after,
                           std::function<void(Difference)> found, Tracker& tracker);

}  // namespace dfs::trees
