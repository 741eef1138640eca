// The home of a removed user makes room for a new user of that name.
#pragma once

#include "actors/monitor/tree/tree.h"

namespace dfs {

// The rows of the lock actor begin with it, and no key of the monitor does.
inline constexpr const char* kLockRows = "L";

// Whether the asker renames /home/NAME to /home/NAME~…, where NAME is their own name and a removed
// user of that name owns the entry. This needs no right to change /home, and gives no access.
Result<bool> moves_former_home(VersionedRows& rows, const Rename& request, const Place& from);

}  // namespace dfs
