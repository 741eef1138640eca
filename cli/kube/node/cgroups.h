// A runtime ends a container by killing all processes of its cgroup. So a mount moves into a group
// of its own, beside the tree of kubelet.
#pragma once

#include <string>
#include <vector>

#include "messages/result.h"

namespace dfs::kube {

inline constexpr const char* kMountsGroup = "zdfs-mounts";

// Where the roots of all hierarchies are mounted, of version 1 and 2, by a mountinfo file.
std::vector<std::string> hierarchies_in(const std::string& mount_info);

// Moves this process into kMountsGroup of each hierarchy of the node. The process needs one thread,
// and the node's process 1 in its /proc.
Result<void> leave_container_groups();

}  // namespace dfs::kube
