// The mountOptions of a class or a volume. They come from a fixed list, and none names a file.
#pragma once

#include <string>
#include <vector>

#include "messages/result.h"

namespace dfs::kube {

struct VolumeOptions {
  std::vector<std::string> settings = {};  // of mount.zdfs, for all pods of a node
  bool read_only = false;                  // these two are for one pod
  bool no_exec = false;
};

// `invalid` names the option and the list.
Result<VolumeOptions> parse_volume_options(const std::vector<std::string>& flags);

}  // namespace dfs::kube
