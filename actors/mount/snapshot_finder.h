// Asks the heads which snapshots a program may enter.
#pragma once

#include <string>

#include "actors/mount/file_system.h"
#include "messages/lru_list.h"

namespace dfs::mount {

class SnapshotFinder {
 public:
  explicit SnapshotFinder(FileSystem& system) : system_(system), common_(system.common()) {}

  // All pages. It fills in the root and the caller.
  Task<Result<SnapshotsFound>> find(Who who, FindSnapshots request);
  // A snapshot has gone.
  void forget() { recent_.clear(); }
  // How long the kernel may keep a hidden name, or the name of a snapshot.
  Duration names_last() const;

 private:
  struct Recent {
    Instant until;
    SnapshotsFound found;
  };
  Task<Result<SnapshotsFound>> ask_heads(FindSnapshots request);

  FileSystem& system_;
  MountCommon& common_;
  LruList<std::string, Recent> recent_;  // by thread and request
};

}  // namespace dfs::mount
