// Gives a head the declarations of dfsd, and its clients of other servers.
#pragma once

#include "cli/daemon/daemon.h"

namespace dfs::cli {

// Sets `catalog` and `post_health`. Error: `usage`, the head's own webhook is no good.
Result<void> add_catalog(const DaemonOptions& options, MonitorSettings& settings);

}  // namespace dfs::cli
