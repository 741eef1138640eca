// What the present and the way of then allow in the hidden .snapshots of a mount.
#pragma once

#include <string>
#include <vector>

#include "actors/monitor/rows/rows.h"
#include "messages/inode_info.h"

namespace dfs {

// Whether kNoSnapshotsXattr is on a present directory of the path, or on one of `former`: the
// directories that were on that way then, wherever they are now.
Result<bool> are_snapshots_off(Rows& now, const std::string& path, std::vector<Ino> former);

bool all_may_search(const InodeRow& directory);
bool have_same_rights(const InodeRow& one, const InodeRow& other);
// Takes the rights of `top` from each class that may have a user who could not search `above`.
void narrow_to_passers(InodeInfo& top, const InodeRow& above);

}  // namespace dfs
