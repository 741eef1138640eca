// The conversation "snapshots": states of directory trees that are kept until they are deleted.
//
//   anyone → monitor:  CreateSnapshot → CreateSnapshotReply
//                      DeleteSnapshot → DeleteSnapshotReply
//                      ListSnapshots → SnapshotList
//
// What a snapshot holds is read like any other state of the past: with its name as the Moment.
#pragma once

#include <string>
#include <vector>

#include "messages/ids.h"
#include "messages/message.h"
#include "messages/namespace.h"

namespace dfs {

inline constexpr size_t kSnapshotsMax = 10'000;      // of a cluster
inline constexpr size_t kFormerSnapshotsMax = 1000;  // below feature level 11

// Says why `name` cannot be that of a snapshot, or returns nullptr.
inline const char* bad_snapshot_name(const std::string& name) {
  if (name.empty() || name.size() > kNameBytesMax) {
    return "the name of a snapshot has 1 to 255 bytes";
  }
  return name.find('\0') == std::string::npos ? nullptr : "the name of a snapshot has a NUL in it";
}

struct CreateSnapshotReply {
  Receipt receipt;  // the snapshot is the state after this entry of the log
  DFS_MESSAGE(CreateSnapshotReply, receipt)
};
// Keeps the directory with all below as it is now, whatever its size, at once. For its owner and
// administrators. `exists` when another one has that name, `too_large` when there are too many.
struct CreateSnapshot {
  std::string name;  // of one snapshot in the whole cluster
  std::string path;
  using Reply = CreateSnapshotReply;
  const char* invalid() const {
    const char* why = bad_snapshot_name(name);
    return why != nullptr ? why : bad_path(path);
  }
  DFS_MESSAGE(CreateSnapshot, name, path)
};

struct DeleteSnapshotReply {
  Receipt receipt;
  DFS_MESSAGE(DeleteSnapshotReply, receipt)
};
// For whoever made it, who owned the directory then, and administrators.
struct DeleteSnapshot {
  std::string name;
  using Reply = DeleteSnapshotReply;
  const char* invalid() const { return bad_snapshot_name(name); }
  DFS_MESSAGE(DeleteSnapshot, name)
};

struct SnapshotView {
  std::string name;
  std::string path;
  LogIndex index = 0;
  int64_t created_ms = 0;
  std::string by;          // who made it; empty where nobody logs in
  uint32_t uid = 0;        // whose the directory was
  bool scheduled = false;  // a schedule has made it (doors/schedules.h)
  DFS_FIELDS(name, path, index, created_ms, by, uid, scheduled)
};
struct SnapshotList {
  std::vector<SnapshotView> snapshots;  // the oldest first
  LogIndex next = 0;                    // ask again with `after` = this; 0: these were all
  DFS_MESSAGE(SnapshotList, snapshots, next)
};
// Those that the asker could read. Heads of release 0.3.0 ignore the filters.
struct ListSnapshots {
  LogIndex after = 0;
  std::string name = {};   // only the one with this name
  std::string below = {};  // only those of this directory, and of the directories below it
  bool above = false;      // with `below`: also those of the directories above it
  using Reply = SnapshotList;
  bool asks_for(const std::string& its_name, const std::string& path) const;
  const char* invalid() const {
    const char* why = name.empty() ? nullptr : bad_snapshot_name(name);
    return why != nullptr || below.empty() ? why : bad_path(below);
  }
  DFS_MESSAGE(ListSnapshots, after, name, below, above)
};

}  // namespace dfs
