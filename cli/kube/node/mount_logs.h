// A mount belongs to no pod, so `kubectl logs` cannot show its log. The driver copies it.
#pragma once

#include <string>
#include <vector>

namespace dfs::kube {

// The lines of the logs in the folder of a volume that no driver has taken yet. It punches a hole
// where they were. So it needs no other state, and the tmpfs gets the memory back.
std::vector<std::string> take_log_lines(const std::string& folder);

}  // namespace dfs::kube
