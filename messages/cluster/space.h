// The conversation "space": what takes the space of the nodes, and how to have it back.
//
//   anyone → monitor:     GetSpace → SpaceReport;  ForgetHistory → ForgetHistoryReply
//   monitor → storage/N:  FreeBlocks → FreeBlocksReply
#pragma once

#include <string>
#include <vector>

#include "messages/ids.h"
#include "messages/message.h"
#include "messages/namespace.h"

namespace dfs {

inline constexpr size_t kSpaceHoldersMax = 8;  // of each kind, in a report

// A snapshot, by its name, or a directory, by its path, and how much would be free without it.
struct SpaceHolder {
  std::string name;
  uint64_t bytes = 0;
  DFS_FIELDS(name, bytes)
};

// The content of files, by who needs it. Bytes are those of one copy, each counted once. What files
// and former versions share counts as of the files, what snapshots and former versions share as of
// the snapshots. The first three numbers count what is on the nodes, the last three the small files
// and small writes that the heads store. The largest holders count both.
struct SpaceReport {
  uint64_t files = 0;      // of files as they are
  uint64_t former = 0;     // only of former versions and removed files: ForgetHistory frees it
  uint64_t snapshots = 0;  // only of what snapshots keep
  std::vector<SpaceHolder> largest_snapshots;    // the largest first
  std::vector<SpaceHolder> largest_directories;  // likewise; none is in another one
  LogIndex index = 0;                            // counted as of this log entry, about
  int64_t time_ms = 0;                           // and this time
  uint64_t small_files = 0;
  uint64_t small_former = 0;
  uint64_t small_snapshots = 0;
  DFS_MESSAGE(SpaceReport, files, former, snapshots, largest_snapshots, largest_directories, index,
              time_ms, small_files, small_former, small_snapshots)
};
// For administrators. The part of snapshots may be a moment old.
struct GetSpace {
  using Reply = SpaceReport;
  DFS_MESSAGE(GetSpace)
};

// So many former versions, and the bytes of one copy that they alone needed.
struct ForgetHistoryReply {
  uint64_t versions = 0;
  uint64_t bytes = 0;
  bool more = false;  // the rest is forgotten in the background
  Receipt receipt;
  DFS_MESSAGE(ForgetHistoryReply, versions, bytes, more, receipt)
};
// Forgets the content of the former versions of a file, or of all files that are or were below a
// directory, up to now. What is there stays, as does what a snapshot needs. Names, sizes and times
// are still told; reading or copying such a version says `expired`. For the owner of what is, or
// was at last, at `path`, and administrators; of a tree, whoever is no administrator forgets
// versions of their own files alone. `at`: in the directories as they were then.
struct ForgetHistory {
  std::string path;
  Moment at = {};
  using Reply = ForgetHistoryReply;
  const char* invalid() const { return bad_path(path); }
  DFS_MESSAGE(ForgetHistory, path, at)
};

// An object that is dead, and the groups that may have blocks of it.
struct DeadObject {
  ObjectId object = 0;
  std::vector<GroupId> groups;
  DFS_FIELDS(object, groups)
};
inline constexpr size_t kDeadObjectsMax = 256;

struct FreeBlocksReply {
  uint64_t blocks = 0;  // that were freed
  DFS_MESSAGE(FreeBlocksReply, blocks)
};
// "These died: free their blocks now." A node that does not hear it finds out by itself, later. It
// asks the monitor about each block (JudgeBlocks), as always.
struct FreeBlocks {
  std::vector<DeadObject> objects;
  using Reply = FreeBlocksReply;
  const char* invalid() const {
    return objects.size() > kDeadObjectsMax ? "more than 256 objects" : nullptr;
  }
  DFS_MESSAGE(FreeBlocks, objects)
};

}  // namespace dfs
