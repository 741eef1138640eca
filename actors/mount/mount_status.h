// How a mount is doing. `dfsctl mount list` reads it from an extended attribute of the mount point,
// which works while the cluster is away.
#pragma once

#include <string>
#include <vector>

#include "messages/message.h"

namespace dfs::mount {

inline constexpr const char* kStatusXattr = "system.zdfs.status";
inline constexpr size_t kWaitsShown = 100;

struct WaitView {
  std::string call;
  uint32_t pid = 0;
  uint64_t ino = 0;
  int64_t waited_ms = 0;
  DFS_FIELDS(call, pid, ino, waited_ms)
};

struct MountStatus {
  uint32_t pid = 0;  // of the process that serves it
  uint64_t mount = 0;
  bool connected = true;
  uint64_t open_files = 0;
  uint64_t uncommitted_bytes = 0;
  std::vector<WaitView> waits = {};  // the longest first
  DFS_FIELDS(pid, mount, connected, open_files, uncommitted_bytes, waits)
};

}  // namespace dfs::mount
