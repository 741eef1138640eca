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

// An inode of the past. The heads check the way from `top` to it: to know a number gives no right.
struct PastPlace {
  Moment at = {};         // a log entry or a time
  std::string top = "/";  // a directory of that moment
  Ino in = 0;             // that directory, or an inode whose first name is below it
  std::string name = {};  // not empty: the place is this entry of `in`
  const char* invalid() const;
  DFS_FIELDS(at, top, in, name)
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
  InodeInfo info = {};  // of the directory that had the path then
  DFS_FIELDS(name, index, created_ms, info)
};
struct SnapshotsFound {
  std::string path;                           // that the directory has now
  std::vector<FoundSnapshot> snapshots = {};  // the oldest first
  LogIndex next = 0;                          // ask again with `after` = this; 0: these were all
  DFS_MESSAGE(SnapshotsFound, path, snapshots, next)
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
  using Reply = SnapshotsFound;
  const char* invalid() const {
    return name.size() > kNameBytesMax ? "name is long" : as.invalid();
  }
  DFS_MESSAGE(FindSnapshots, directory, root, as, name, index, second, after)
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
  using Reply = SliceList;
  const char* invalid() const {
    if (range.length > UINT64_MAX - range.offset) return "the range has no end";
    return first_reason({place.invalid(), as.invalid()});
  }
  DFS_MESSAGE(ReadPastSlices, place, as, range)
};

}  // namespace dfs
