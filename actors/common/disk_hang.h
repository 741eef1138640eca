// How a node tells the heads that one of its disks stores nothing, or is very slow.
#pragma once

#include <algorithm>

#include "messages/cluster.h"

namespace dfs {

// Kinds of a NodeJob. Older heads show them as tasks.
inline constexpr const char* kHangingDiskJob = "hanging-disk";
inline constexpr const char* kSlowDiskJob = "slow-disk";

inline bool has_hanging_disk(const Heartbeat& heartbeat) {
  return std::ranges::contains(heartbeat.jobs, kHangingDiskJob, &NodeJob::kind);
}

inline bool has_slow_disk(const Heartbeat& heartbeat) {
  return std::ranges::contains(heartbeat.jobs, kSlowDiskJob, &NodeJob::kind);
}

}  // namespace dfs
