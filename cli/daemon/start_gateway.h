// Starts the gateway in a process of dfsd, with the files that its settings name.
#pragma once

#include <string>

#include "broker/runtime/process.h"
#include "cli/daemon/daemon.h"

namespace dfs::cli {

// Returns its addresses, as the ready line has them.
Result<std::string> start_gateway(Process& process, const DaemonOptions& options);

}  // namespace dfs::cli
