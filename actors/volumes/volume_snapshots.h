// The snapshots of volumes are snapshots of the cluster. That of a volume with a record keeps the
// record too, so it tells its size after the volume has gone.
#pragma once

#include <string>
#include <vector>

#include "actors/volumes/volume_record.h"

namespace dfs::volumes {

struct VolumeSnapshot {
  std::string name;
  std::string volume;  // its handle
  uint64_t bytes = 0;  // 0: the volume had no record
  int64_t created_ms = 0;
};

// It may be repeated. Errors: `not_found`, there is no such volume; `exists`, another volume has a
// snapshot of this name.
Task<Result<VolumeSnapshot>> take_snapshot(Client& client, Places places, std::string name,
                                           std::string handle);
// `not_found` also for a snapshot of a directory outside of the root.
Task<Result<VolumeSnapshot>> find_snapshot(Client& client, Places places, std::string name);
// It succeeds if find_snapshot() finds none.
Task<Result<void>> drop_snapshot(Client& client, Places places, std::string name);

struct SnapshotPage {
  std::vector<VolumeSnapshot> snapshots;  // the oldest first
  uint64_t next = 0;                      // `after` of the next page; 0: these were all
};
// An empty `handle` asks for the snapshots of all volumes.
Task<Result<SnapshotPage>> list_snapshots(Client& client, Places places, std::string handle,
                                          uint64_t after, size_t limit);

}  // namespace dfs::volumes
