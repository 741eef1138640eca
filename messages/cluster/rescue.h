// The conversation "rescue": a head that has given up its table brings the files that only this
// table has into /lost+found (actors/monitor/rescue.md). It needs kSafeDefaultsLevel.
//
//   rescuer → monitor:     FindFork, CompareRescue, CommitRescue, NoteRescue
//   rescuer → storage/N:   LeaveTimeline
//   leader → a lone head:  CallHead (one way)
//   server → its head:     RetireHead
#pragma once

#include <string>
#include <vector>

#include "messages/cluster/archive.h"
#include "messages/cluster/space.h"
#include "messages/namespace.h"
#include "messages/raft.h"
#include "messages/xattrs.h"

namespace dfs {

inline constexpr size_t kRescueBatchMax = 256;  // of the lists in one request
inline constexpr size_t kMissedNamesMax = 16;

struct ForkFound {
  Milestone common = {};   // the last that both tables have; empty: none of these
  Milestone next = {};     // behind it, in the table of the leader
  int64_t created_ms = 0;  // of the cluster; a rebuild begins another one
  DFS_NUMBERED_MESSAGE(ForkFound, 584, common, next, created_ms)
};
// Finds where two timelines have parted.
struct FindFork {
  std::vector<Milestone> milestones = {};  // of the lost table, in order
  using Reply = ForkFound;
  const char* invalid() const {
    return milestones.size() > kRescueBatchMax ? "more than 256 milestones" : nullptr;
  }
  DFS_NUMBERED_MESSAGE(FindFork, 585, milestones)
};

// One content of one file. It is equal in two tables only if both have it from the same change.
struct ContentMark {
  Ino ino = 0;
  uint64_t digest = 0;
  DFS_FIELDS(ino, digest)
};
struct ObjectMark {
  ObjectId object = 0;
  uint64_t size = 0;
  uint32_t crc32c = 0;
  DFS_FIELDS(object, size, crc32c)
};
inline constexpr uint64_t kWholeFile = UINT64_MAX;
struct RescueCompared {
  std::vector<uint64_t> has_until = {};  // for each file; kWholeFile: it needs no rescue
  std::vector<ObjectId> foreign = {};    // these numbers mean other bytes here, or will
  std::vector<Blob> grants = {};         // to read each object; the pass for the number 0
  std::string directory = {};            // that takes the files
  DFS_NUMBERED_MESSAGE(RescueCompared, 586, has_until, foreign, grants, directory)
};
// Asks what the living cluster has of these files and objects of a lost table.
struct CompareRescue {
  std::vector<ContentMark> files = {};
  std::vector<ObjectMark> objects = {};
  std::vector<ObjectId> grants = {};
  using Reply = RescueCompared;
  const char* invalid() const {
    const size_t longest = std::max({files.size(), objects.size(), grants.size()});
    return longest > kRescueBatchMax ? "a list has more than 256 entries" : nullptr;
  }
  DFS_NUMBERED_MESSAGE(CompareRescue, 587, files, objects, grants)
};

// The sender has done what was asked.
struct RescueNoted {
  DFS_NUMBERED_MESSAGE(RescueNoted, 588)
};

// A file as the lost table has it.
struct LostFile {
  ContentMark content = {};
  std::string path = {};
  FileType type = FileType::file;
  uint32_t mode = 0;
  uint64_t size = 0;
  int64_t modified_ns = 0;
  Blob target = {};     // of a symbolic link
  Blob key_check = {};  // of content with a customer's key
  uint32_t uid = 0;
  std::string owner = {};  // these two tell whether the uid means the same user here
  int64_t owner_created_ms = 0;
  std::vector<Xattr> xattrs = {};
  DFS_FIELDS(content, path, type, mode, size, modified_ns, target, key_check, uid, owner,
             owner_created_ms, xattrs)
};
// Adds one stretch to a rescued file. The file gets its name with the last one. Errors as
// CommitFile; `conflict` if the cluster has the file up to another place than `from`.
struct CommitRescue {
  uint64_t rescue = 0;
  LostFile file = {};
  uint64_t from = 0;
  uint64_t until = 0;                    // kWholeFile with the last stretch
  std::vector<CommitFile> uploads = {};  // at most one
  uint64_t file_offset = 0;              // these three say where its bytes go
  uint64_t length = 0;
  uint64_t object_offset = 0;
  bool gives_up = false;  // the rest cannot be read, so the stretches so far go too
  using Reply = RescueNoted;
  const char* invalid() const {
    if (uploads.size() > 1) return "more than one upload";
    if (file.type != FileType::file && file.type != FileType::link) return "it is no file or link";
    if (const char* const why = bad_path(file.path)) return why;
    if (const char* const why = bad_xattrs(file.xattrs)) return why;
    if (file.path == "/") return "the file has no name";
    return uploads.empty() ? nullptr : uploads.front().layout.invalid();
  }
  DFS_NUMBERED_MESSAGE(CommitRescue, 589, rescue, file, from, until, uploads, file_offset, length,
                       object_offset, gives_up)
};

// Tells the cluster how a rescue fares. The health shows that.
struct NoteRescue {
  uint64_t rescue = 0;  // the hash of the lost table
  MemberId head = 0;
  std::string why = {};      // the head has given that table up
  bool is_former = false;    // the head is from before a restore
  std::string trouble = {};  // why the rescue waits
  bool has_ended = false;
  uint64_t missed = 0;  // files that it cannot read
  std::vector<std::string> missed_paths = {};
  // The lost timeline has used the numbers below these two, so the cluster goes past them.
  ObjectId next_object = 0;
  uint64_t next_tickets = 0;
  using Reply = RescueNoted;
  const char* invalid() const {
    return missed_paths.size() > kMissedNamesMax ? "more than 16 paths" : nullptr;
  }
  DFS_NUMBERED_MESSAGE(NoteRescue, 590, rescue, head, why, is_former, trouble, has_ended, missed,
                       missed_paths, next_object, next_tickets)
};

// A node that has followed an only voter deletes what that head has written in its lost timeline.
// Without objects and `is_last`, it only asks. `conflict`: the node does not wait for that head.
struct LeaveTimeline {
  MemberId head = 0;
  std::vector<DeadObject> objects = {};
  bool is_last = false;  // the node drops the archive of that timeline, and joins the cluster again
  // Unfinished uploads have no row. So below this number, a repair replaces a block with other
  // bytes.
  ObjectId foreign_below = 0;
  using Reply = RescueNoted;
  const char* invalid() const {
    return objects.size() > kRescueBatchMax ? "more than 256 objects" : nullptr;
  }
  DFS_NUMBERED_MESSAGE(LeaveTimeline, 591, head, objects, is_last, foreign_below)
};

// The leader calls the broker of a server whose node is down. A head from the past may lead there.
struct CallHead {
  HeadsMark mark = {};
  std::vector<std::string> brokers = {};
  const char* invalid() const {
    return brokers.size() > kRescueBatchMax ? "more than 256 brokers" : mark.invalid();
  }
  DFS_NUMBERED_MESSAGE(CallHead, 592, mark, brokers)
};

struct HeadRetired {
  bool rescues = false;  // ask again
  bool keeps = false;    // it has a table with files that it could not rescue
  DFS_NUMBERED_MESSAGE(HeadRetired, 593, rescues, keeps)
};
// A server tells its head that the cluster has removed it, before it deletes the head's data.
struct RetireHead {
  uint64_t incarnation = 0;  // of the cluster
  std::vector<std::string> brokers = {};
  using Reply = HeadRetired;
  const char* invalid() const {
    return brokers.size() > kRescueBatchMax ? "more than 256 brokers" : nullptr;
  }
  DFS_NUMBERED_MESSAGE(RetireHead, 594, incarnation, brokers)
};

}  // namespace dfs
