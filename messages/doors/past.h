// The conversation "past": a moment or a snapshot, as a kernel asks for it. The monitor answers.
// No request makes a log entry, needs a session, or meets a lease.
//
// The rights are those of the moment. The errors are those of inodes.h; `expired` means that the
// cluster no longer keeps the moment, or the content.
#pragma once

#include <string>
#include <vector>

#include "messages/doors/mounts.h"
#include "messages/doors/slices.h"

namespace dfs {

// A directory with this extended attribute shows in no .snapshots, and neither does its tree.
inline constexpr const char* kNoSnapshotsXattr = "trusted.zdfs.no-snapshots";

// An inode of the past. The heads check the way from `top` to it: to know a number gives no right.
struct PastPlace {
  Moment at = {};         // a log entry or a time
  std::string top = "/";  // a directory of that moment
  Ino in = 0;             // that directory, or an inode whose first name is below it
  std::string name = {};  // not empty: the place is this entry of `in`
  bool hidden = false;    // in .snapshots: the snapshot must exist, and kNoSnapshotsXattr applies
  bool executes = false;  // a kernel runs the file for a local user, who needs only that right
  const char* invalid() const;
  DFS_FIELDS(at, top, in, name, hidden, executes)
};

struct PastOpened {
  Moment at = {};  // names no snapshot, and no time that still lasts
  std::string path = {};
  OpenMountReply opened = {};  // without a session
  DFS_MESSAGE(PastOpened, at, path, opened)
};
// Begins the mount of a directory as it was.
struct OpenPast {
  std::string path;
  Moment at = {};
  using Reply = PastOpened;
  const char* invalid() const { return at.is_now() ? "the moment is missing" : bad_path(path); }
  DFS_MESSAGE(OpenPast, path, at)
};

struct FoundSnapshot {
  std::string name;
  LogIndex index = 0;
  int64_t created_ms = 0;
  // Of the directory that had the path then. The local root may be an NFS server, which judges its
  // users by this mode. So it gets a narrower one if a directory above had other rights then.
  InodeInfo info = {};
  bool open_way = false;  // each user of the mount could pass the directories above
  DFS_FIELDS(name, index, created_ms, info, open_way)
};
struct SnapshotsFound {
  std::string path;                           // that the directory has now
  std::vector<FoundSnapshot> snapshots = {};  // the oldest first
  LogIndex next = 0;                          // ask again with `after` = this; 0: these were all
  bool none = false;                          // this page would be empty for each caller
  // If the request names one: those that the caller could not reach, with only their two numbers.
  std::vector<FoundSnapshot> closed = {};
  DFS_MESSAGE(SnapshotsFound, path, snapshots, next, none, closed)
};
// The snapshots that have a directory at the present path of this one, and in which the caller
// could reach it. Each of `name`, `index` and `second` narrows the answer.
struct FindSnapshots {
  Ino directory = kRootIno;
  Ino root = kRootIno;  // of the mount; its kernel checks no rights above it
  Caller as = {};       // with the groups
  std::string name = {};
  LogIndex index = 0;
  int64_t second = 0;  // of Unix time, in which it was made
  LogIndex after = 0;
  bool probes = false;    // only `none` is wanted
  std::string path = {};  // not empty: it stands for the present path
  using Reply = SnapshotsFound;
  bool names_one() const { return !name.empty() || index != 0 || second != 0; }
  const char* invalid() const {
    if (const char* why = path.empty() ? nullptr : bad_path(path)) return why;
    return name.size() > kNameBytesMax ? "name is long" : as.invalid();
  }
  DFS_MESSAGE(FindSnapshots, directory, root, as, name, index, second, after, probes, path)
};

// Like LookUp.
struct LookUpPast {
  PastPlace place;
  Caller as = {};
  uint32_t rights = 0;
  using Reply = StatReply;
  const char* invalid() const { return first_reason({place.invalid(), as.invalid()}); }
  DFS_MESSAGE(LookUpPast, place, as, rights)
};

// Like ReadDirectory.
struct ListPast {
  PastPlace place;
  Caller as = {};
  std::string after = {};
  using Reply = ListReply;
  const char* invalid() const {
    if (after.size() > kNameBytesMax) return "after is longer than a name";
    return first_reason({place.invalid(), as.invalid()});
  }
  DFS_MESSAGE(ListPast, place, as, after)
};

// Like ReadXattrs.
struct ReadPastXattrs {
  PastPlace place;
  Caller as = {};
  using Reply = XattrList;
  const char* invalid() const { return first_reason({place.invalid(), as.invalid()}); }
  DFS_MESSAGE(ReadPastXattrs, place, as)
};

// Like ReadSlices, for a reader of packs and shards. The caller needs the right to read.
struct ReadPastSlices {
  PastPlace place;
  Caller as = {};
  FileRange range = {};
  bool frames = false;  // as in OpenFile
  using Reply = SliceList;
  const char* invalid() const {
    if (range.length > UINT64_MAX - range.offset) return "the range has no end";
    return first_reason({place.invalid(), as.invalid()});
  }
  DFS_MESSAGE(ReadPastSlices, place, as, range, frames)
};

}  // namespace dfs
