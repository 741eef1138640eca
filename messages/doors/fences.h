// The conversation "fences": how a mount loses its right to work. The monitor answers. All of it
// needs feature level 12.
//
// The session of a fenced mount ends, and the mount gets no other one. That holds also for a mount
// that is cut off now, and has no session.
#pragma once

#include <string>
#include <vector>

#include "messages/doors/mounts.h"

namespace dfs {

inline constexpr size_t kMountFencesMax = 1024;
inline constexpr size_t kFencedMountsShown = 32;

struct MountsFenced {
  uint64_t ended = 0;                  // so many sessions
  std::vector<MountView> mounts = {};  // the first of them
  Receipt receipt = {};
  DFS_NUMBERED_MESSAGE(MountsFenced, 337, ended, mounts, receipt)
};

// Fences one mount, or all mounts that a machine has made so far.
struct FenceMounts {
  MountId mount = 0;
  std::string host = {};
  using Reply = MountsFenced;
  const char* invalid() const {
    return host.size() > kNameBytesMax ? "the host is longer than 255 bytes" : nullptr;
  }
  DFS_NUMBERED_MESSAGE(FenceMounts, 338, mount, host)
};

// Makes a mount the sole writer of its directory, and fences the former sole writer. It needs an
// administrator or a token for others. `fenced` if the session has ended.
struct BecomeSoleWriter {
  MountId mount = 0;
  using Reply = MountsFenced;
  DFS_NUMBERED_MESSAGE(BecomeSoleWriter, 339, mount)
};

}  // namespace dfs
