// The steps of run_daemon(), for a process that has several roles.
#pragma once

#include <functional>
#include <string>

#include "broker/runtime/process.h"
#include "cli/daemon/daemon.h"

namespace dfs::cli {

ProcessSettings process_settings(Role role, const DaemonOptions& options);

// Starts the parts of `role` with `options.security`; returns where it listens, or empty. A part
// calls `refused`, on its own thread, when the cluster wants nothing of it.
Result<std::string> start_role(Process& process, Role role, const DaemonOptions& options,
                               std::function<void(Error)> refused);

// Prints the error on stderr, and returns the exit status.
int fail_daemon(Role role, const Error& error);

}  // namespace dfs::cli
