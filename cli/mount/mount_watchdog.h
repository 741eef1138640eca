// A mount is two processes. The worker serves the kernel. The watchdog ends the connection when the
// worker hangs or dies, because programs cannot be killed while the worker owes them an answer.
#pragma once

#include <csignal>
#include <functional>

#include "broker/bus.h"

namespace dfs::cli {

// Tells the watchdog that the worker lives. The first call says that the mount is there.
// `abort_file` is the worker's descriptor of the file that ends its connection, or -1.
using SignOfLife = std::function<void(int abort_file)>;

// Runs `worker` in a process of its own; call it before any thread exists. In the foreground it
// returns the worker's exit status. Else it returns 0 as soon as the mount is there.
int run_watched(Duration silence_max, bool foreground,
                const std::function<int(const SignOfLife&)>& worker);

// Lets go of the terminal, the caller's pipes and the working directory.
void leave_terminal();

// The signals that end a mount. SIGHUP ends only one that lives on a terminal.
sigset_t ending_signals(bool foreground);

}  // namespace dfs::cli
