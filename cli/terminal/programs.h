// Programs that commands start: lock run, watch, diff, lls. They have the terminal of this one.
#pragma once

#include <sys/types.h>

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "messages/result.h"

namespace dfs::cli {

// Finds the program as a shell does and starts it, with `variables` besides those of its
// environment, or in their place. It gets signals as if nobody had blocked them. `local_io` when it
// cannot be run.
Result<pid_t> start_program(const std::vector<std::string>& command,
                            const std::map<std::string, std::string>& variables = {});

// Waits until it ends; returns its exit status as a shell tells it. Once `interrupted` says true it
// is told to end.
int wait_for_program(pid_t child, const std::function<bool()>& interrupted);

}  // namespace dfs::cli
