// Starts a mount that belongs to the node, and to no pod.
#pragma once

#include <string>
#include <vector>

#include "cli/kube/common/credentials.h"
#include "cli/kube/node/mount_house.h"

namespace dfs::kube {

inline constexpr const char* kStartCommand = "start-mount";

// For the driver. It runs this program with kStartCommand, and waits until the volume is mounted in
// its folder. An error has the words of mount.zdfs.
Result<void> start_mount(const MountHouse& house, const Credentials& credentials,
                         const std::string& handle, const std::vector<std::string>& settings);

// For that child, which has one thread. It leaves the cgroup and the files of the container, and
// runs mount.zdfs. Returns the exit status.
int run_mount_starter(const MountHouse& house, const std::string& handle,
                      const std::string& settings);

}  // namespace dfs::kube
