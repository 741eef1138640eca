// How a FuseDevice gets its connection to the kernel. cli/mount/mount_point.h does the mounting.
#pragma once

#include <functional>

#include "messages/result.h"

namespace dfs::mount {

// What follows from the ticket.
struct MountTerms {
  bool read_only = false;
  bool serves_all_users = false;
};

struct Attachment {
  bool kernel_checks_rights = false;  // also in a personal mount
  bool only_owner_and_root = false;
  // Mounts, and returns a descriptor of /dev/fuse. The device closes it.
  std::function<Result<int>(const MountTerms&)> attach;
};

}  // namespace dfs::mount
