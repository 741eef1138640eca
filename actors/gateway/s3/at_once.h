// Runs the many small steps of one request side by side.
#pragma once

#include <functional>

#include "broker/task.h"

namespace dfs::gateway::s3 {

using NumberedStep = std::function<Task<Result<void>>(size_t number)>;

// Calls `step` for 0 to `count` - 1, up to 32 at a time. After an error it begins no further step.
Task<Result<void>> each_at_once(Bus& bus, size_t count, NumberedStep step);

}  // namespace dfs::gateway::s3
