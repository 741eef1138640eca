// These modes of dfs_limits time many small calls. limits.cc describes them.
#pragma once

#include <cstdint>
#include <string>

#include "tests/bench/limits_timing.h"

namespace limits {

Timing zmq_requests(uint64_t count, uint64_t clients);
Timing file_calls(const std::string& operation, const std::string& directory, uint64_t count,
                  uint64_t clients, uint64_t bytes);
Timing command_runs(uint64_t count, char** command);

}  // namespace limits
