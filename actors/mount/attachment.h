// How a FuseDevice gets its connection to the kernel. cli/mount/mount_point.h does the mounting.
#pragma once

#include <functional>
#include <span>
#include <string>

#include "messages/result.h"

namespace dfs::mount {

// What follows from the ticket.
struct MountTerms {
  bool read_only = false;
  bool serves_all_users = false;
  bool has_echoes = false;  // the mount writes to itself (notify.md)
};

// What the keeper gives a worker (keeper.md).
struct Keeping {
  std::span<char> memory = {};  // it outlives the process
  uint32_t restarts = 0;        // 0: the memory has only zeros
  uint32_t keeper = 0;          // its process
  std::string version = {};     // of this program
};

struct Attachment {
  bool kernel_checks_rights = false;  // also in a personal mount
  bool only_owner_and_root = false;
  // Mounts, and returns a descriptor of /dev/fuse. The device closes it. A successor gets the
  // connection of its predecessor, or -1 if that has ended.
  std::function<Result<int>(const MountTerms&)> attach;
  std::function<uint64_t()> device;  // its number, after attach()
};

}  // namespace dfs::mount
