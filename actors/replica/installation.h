// How far the snapshot has come that this member takes. Only the SnapshotInstaller changes this.
// The other parts look at it, and keep off the table and the log meanwhile.
#pragma once

#include <memory>

#include "actors/replica/snapshot_fetch.h"

namespace dfs {

struct Installation {
  std::unique_ptr<SnapshotFetch> fetch;  // null: there is no such snapshot
  bool fetched = false;                  // it waits for its turn to be installed
  bool replacing = false;                // the table is being replaced
  bool mending = false;                  // the fetch is for the table alone; the log stays
};

}  // namespace dfs
