// Opens the data directory of a head, and fits its log and its reserve to the size of the disk.
#pragma once

#include "cli/daemon/daemon.h"
#include "cli/daemon/data_directory.h"

namespace dfs::cli {

// Changes the sizes in `replica`. Refuses a new head on a disk that is too small for removals to
// be sure to work.
Result<DataDirectory> open_head_directory(const DaemonOptions& options, ReplicaSettings& replica);

}  // namespace dfs::cli
