// dfsd server: a storage node, a gateway and perhaps a head in one process, with no settings file.
#pragma once

#include "cli/daemon/daemon.h"

namespace dfs::cli {

// As run_daemon().
int run_server(DaemonOptions options);

}  // namespace dfs::cli
