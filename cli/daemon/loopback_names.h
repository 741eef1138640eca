// Debian gives the name of a machine the address 127.0.1.1. A daemon that listens on that name
// tells the others an address at which they never reach it.
#pragma once

#include "cli/daemon/daemon.h"

namespace dfs::cli {

// `usage` when the daemon is to listen on a host name that leads only to loopback, and one of its
// brokers is on another address. Looks names up, so it blocks.
Result<void> check_loopback_names(Role role, const DaemonOptions& options);

}  // namespace dfs::cli
