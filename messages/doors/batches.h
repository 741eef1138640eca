// The conversation "batches": the changes that a write-back mount has made in its memory. The
// monitor answers. All of it needs feature level 6.
//
// The batches of a mount form a stream. The heads keep the number of the last batch that they
// applied, also for a day after the session. So no batch applies twice.
#pragma once

#include <vector>

#include "messages/doors/packs.h"

namespace dfs {

using StreamId = uint64_t;  // the log entry that began it; 0: none

inline constexpr size_t kBatchChangesMax = 256;
inline constexpr size_t kBatchEventBytesMax = 384 * 1024;  // mostly paths
inline constexpr size_t kStreamsMax = 40'000;
inline constexpr size_t kFormerStreamsMax = 8192;  // below feature level 11
inline constexpr int64_t kStreamKeptMs = 24 * 3'600'000;
inline constexpr uint64_t kInodeRangeSize = 4096;

// One of these requests:
// - MakeInode with a name, AddName, RemoveName or ChangeInode;
// - MoveName of anything but a directory, without exchange and whiteout;
// - CommitWrites that writes, appends or resizes, without an object; its bytes may be in the pack.
struct QueuedChange {
  Type type = Type::None;
  Blob request = {};
  int64_t time_ms = 0;  // for the inodes that it touches, if it is within kWriterClockMs of the log
  Ino ino = 0;          // that MakeInode makes, or that MoveName expects at the old name
  Ino victim = 0;       // that RemoveName and MoveName expect to lose its name; 0: none
  // For new attributes without `seen`: no later log entry has changed the inode.
  uint64_t victim_version = 0;
  // From feature level 11 on: the next change has more bytes of this commit, and counts its
  // version.
  bool is_part = false;
  DFS_FIELDS(type, request, time_ms, ino, victim, victim_version, is_part)
};

struct InodeRange {
  Ino first = 0;
  Ino end = 0;
  DFS_FIELDS(first, end)
};

struct ChangesCommitted {
  StreamId stream = 0;
  std::vector<InodeRange> numbers = {};  // for new inodes; the stream uses them in rising order
  std::vector<OpenPermit> permits = {};  // for each MakeInode that names a mount and needs one
  int64_t time_ms = 0;                   // of the log
  Receipt receipt = {};
  uint64_t last = 0;                // CommitChanges::last of the batch that the heads have applied
  std::vector<Ino> exhausted = {};  // these leases have no allowance for further changes
  static constexpr size_t kFieldsWrittenAlways = 5;
  DFS_MESSAGE(ChangesCommitted, stream, numbers, permits, time_ms, receipt, last, exhausted)
};
// Applies all changes in one log entry, or none. It needs no lease. Only changes with an origin
// need the living session of `holder`.
// `conflict` tells that a name or a version is not what a change expects. `expired`: the heads do
// not know the stream, or have lost one of its batches. The cause `change` is the position of the
// change that failed.
struct CommitChanges {
  LeaseHolder holder = {};
  StreamId stream = 0;  // 0: begins a stream in the session of `holder`, without changes
  uint64_t number = 0;  // from 1
  std::vector<QueuedChange> changes = {};
  std::vector<StoredPack> packs = {};  // one at most; from feature level 9 on
  // The mount's number for its last change. From feature level 11 on, the answer repeats it. So a
  // mount may send a batch again with fewer changes, and learns which form has applied.
  uint64_t last = 0;
  using Reply = ChangesCommitted;
  const char* invalid() const;
  DFS_MESSAGE(CommitChanges, holder, stream, number, changes, packs, last)
};

}  // namespace dfs
