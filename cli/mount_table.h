// The ZDFS mounts of this machine, as the kernel lists them.
#pragma once

#include <optional>
#include <string>
#include <vector>

namespace dfs::cli {

struct LocalMount {
  std::string path;  // in the cluster
  std::string directory;
  std::string device;  // "0:52"
};

// Neither function touches a mount, so both work when it is dead.
std::vector<LocalMount> local_mounts();
std::optional<LocalMount> mount_at(const std::string& directory);

}  // namespace dfs::cli
