// An offer can name at most kBatchMax files. A snapshot with more has a further file that lists
// them, and the offer names only that one.
#pragma once

#include <string>
#include <vector>

#include "actors/disk.h"
#include "messages/raft.h"

namespace dfs {

inline constexpr const char* kSnapshotListName = "list-of-files";

// Both block: pool. `directory` is that of the snapshot.

// Returns the file that it wrote.
Result<SnapshotFile> write_snapshot_list(Disk& disk, const std::string& directory,
                                         const std::vector<SnapshotFile>& files);
Result<std::vector<SnapshotFile>> read_snapshot_list(Disk& disk, const std::string& directory);

}  // namespace dfs
