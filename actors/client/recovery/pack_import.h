// The steps before and after the import of the files, for a rebuild and for a restore.
#pragma once

#include "actors/client/assembly.h"
#include "broker/calls.h"
#include "broker/task.h"

namespace dfs {

// All that is pointed to must outlive the flow.
Task<Result<void>> import_packs(Calls* calls, const Assembled* assembled, Duration deadline);
Task<Result<void>> release_packs(Calls* calls, const Assembled* assembled, Duration deadline);

}  // namespace dfs
