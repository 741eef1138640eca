// Decides what the name .snapshots means in a present directory. It is the hidden directory only
// where a snapshot has that directory, and only until a program wants the name for itself.
#pragma once

#include "actors/mount/past_views.h"
#include "actors/mount/snapshot_finder.h"

namespace dfs::mount {

class HiddenName {
 public:
  HiddenName(FileSystem& system, SnapshotFinder& finder)
      : system_(system), common_(system.common()), finder_(finder) {}

  // Whether a look-up of this name in a present directory belongs to look_up().
  bool is(std::string_view name) const;
  // An entry that really has the name wins.
  Task<Result<InodeView>> look_up(Who who, Ino directory);
  // Of .snapshots, or of .by-time in it.
  Task<Result<InodeView>> attributes(Who who, Node node);

  // A program has taken the hidden directory for its own, and changes it. This makes a real one.
  Task<Result<void>> make_real(Who who, Node node);
  // The real directory, for a program that still holds the hidden one; else 0.
  Ino real_one(Node node) const;

  // Samba looks for .snapshots/.by-time in each subdirectory of a listing. After ENOENT, it tries
  // the directory above. After EACCES, it ends the listing.
  void note_reader_of_versions(const Who& who);
  bool reads_versions(uint32_t pid) const;
  // The program seeks that name in this directory, and the kernel is about to refuse it.
  Task<bool> seeks_in_vain(Who who, InodeInfo directory);

 private:
  static constexpr size_t kRememberedMax = 4096;

  // As the kernel of a mount for all users would check them. The heads check those of other mounts.
  Task<Result<void>> check_rights(Who who, Ino directory, uint32_t rights);

  FileSystem& system_;
  MountCommon& common_;
  SnapshotFinder& finder_;
  LruList<Node, Ino> real_;
  LruList<uint32_t, Instant> readers_;  // by thread: until when
};

}  // namespace dfs::mount
