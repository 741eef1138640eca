// Gives a volume to the fsGroup of a pod.
#pragma once

#include <sys/types.h>

#include <string>

#include "messages/result.h"

namespace dfs::kube {

// It does nothing if the top has the group. Else it changes each entry as kubelet would, and the
// top last, so a later call finishes an interrupted one. It follows no link, also while another
// program changes the tree.
Result<void> give_to_group(const std::string& top, gid_t group);

}  // namespace dfs::kube
