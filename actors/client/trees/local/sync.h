// Makes a tree in the cluster hold what a tree of this machine holds, or the other way round.
#pragma once

#include "actors/client/trees/local/transfer.h"

namespace dfs::trees {

struct SyncOrder : TransferOrder {
  bool up = true;            // from this machine to the cluster
  bool by_checksum = false;  // compares contents also where size and time are the same
  bool remove = false;       // at the end, if all went well, removes what the source does not have
  std::function<void()> removes_nothing = {};  // is told if a failure holds removals back
};

// Copies a file if its size or content differs, with mode and time. What the filter leaves out
// stays as it is on both sides. Both roots must be directories; the target may be missing.
Task<Result<void>> sync(Client& client, Places roots, SyncOrder order, Tracker& tracker);

}  // namespace dfs::trees
