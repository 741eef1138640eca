// Moves a file or a tree, and lets its sharing follow its new place.
#pragma once

#include "actors/client/client.h"
#include "messages/doors/conditions.h"

namespace dfs::trees {

// Renames. Then the entry is shared like its new directory, and no longer like its old one. What
// was shared by itself stays shared.
Task<Result<RenameReply>> move(Client& client, Rename request, LockOptions lock = {});

// The same for a file, and only if the paths still have the expected files; else `conflict`. The
// paths must lead through no symbolic link.
Task<Result<RenameReply>> move_if_unchanged(Client& client, RenameIfUnchanged request,
                                            LockOptions lock = {});

// As move(), also for a directory that the heads do not move into or out of a quota. The flow
// copies that one whole, and then removes the source. After a failure all is as before. The error
// is `conflict` if another client has changed the source meanwhile, or if the copy would lack a
// quota or the settings of a bucket. With `over_tree`, it replaces whatever is at the target, as
// move_over() does.
Task<Result<void>> move_across_quotas(Client& client, Rename request, LockOptions lock = {},
                                      bool over_tree = false);

}  // namespace dfs::trees
