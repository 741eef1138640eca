// How many histories a test looks at that makes them up at random.
#pragma once

#include <algorithm>
#include <cstdint>
#include <cstdlib>

namespace dfs {

// All of them for a release (`deploy/test.sh --release` sets DFS_SOAK), else one in ten, and at
// least one: a run for every change must not take long.
inline uint64_t histories(uint64_t all) {
  return std::getenv("DFS_SOAK") != nullptr ? all : std::max<uint64_t>(all / 10, 1);
}

}  // namespace dfs
