// Moves a file or a tree, and lets its sharing follow its new place.
#pragma once

#include "actors/client/client.h"

namespace dfs::trees {

// Renames. Then the entry is shared like its new directory, and no longer like its old one. What
// was shared by itself stays shared.
Task<Result<RenameReply>> move(Client& client, Rename request, LockOptions lock = {});

// The same, also for a directory that the heads do not move into or out of a quota. That one is
// copied whole, and then removed. If another client changes the source meanwhile, the flow removes
// its copy and fails with `conflict`.
Task<Result<void>> move_across_quotas(Client& client, Rename request, LockOptions lock = {});

}  // namespace dfs::trees
