// Asks the heads about any number of objects.
#pragma once

#include <vector>

#include "broker/calls.h"
#include "broker/task.h"
#include "messages/cluster/holdings.h"

namespace dfs {

// One list with all answers; it may have a route twice. `calls` must outlive the flow.
Task<Result<ObjectFactsList>> describe_all(Calls* calls, std::vector<ObjectId> objects,
                                           std::vector<Ino> files = {});

}  // namespace dfs
