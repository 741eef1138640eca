// The conversation "mounts": what the heads keep for a mount. The monitor answers.
//
// A mount has a session with a lease. The session holds the locks of flock(2) and fcntl(2), and
// files that are open without a name. When the lease runs out, the heads release both and refuse
// each request of the session as `fenced`.
#pragma once

#include <string>
#include <vector>

#include "messages/cluster/requester.h"
#include "messages/doors/batches.h"

namespace dfs {

inline constexpr uint64_t kMountsMax = 20'000;
inline constexpr uint64_t kFormerMountsMax = 4096;  // below feature level 11
inline constexpr uint64_t kHeldFilesMax = 65'536;   // of one session: locked, or without a name
inline constexpr size_t kFileLocksMax = 2048;       // on one file

struct OpenMountReply {
  MountId mount = 0;  // 0: the heads index the names of the cluster for its first mount; ask again
  InodeInfo root = {};
  uint32_t uid = 0;  // of the ticket
  uint32_t gid = 0;
  ForOthers others = ForOthers::none;  // for whom requests may name a Caller
  bool read_only = false;
  Receipt receipt = {};
  uint32_t level = 0;  // the feature level of the heads (raft.h); 0: below 4
  DFS_MESSAGE(OpenMountReply, mount, root, uid, gid, others, read_only, receipt, level)
};
// Begins a session for a directory. `too_large` above kMountsMax sessions.
struct OpenMount {
  At root;
  std::string host = {};       // for people
  std::string directory = {};  // likewise: the mount point
  // Of a mount whose session has ended. `expired` with reason "shut-out" if the mount is fenced.
  ChangeOrigin former = {};
  using Reply = OpenMountReply;
  const char* invalid() const;
  DFS_MESSAGE(OpenMount, root, host, directory, former)
};

struct OpenVersion {
  Ino ino = 0;
  uint64_t version = 0;
  DFS_FIELDS(ino, version)
};
struct LeaseNews {
  Lease lease;
  bool recalled = false;
  bool keeps_read = false;  // the other clients only read, so the holder may keep a read lease
  DFS_FIELDS(lease, recalled, keeps_read)
};
struct RenewMountReply {
  uint32_t lease_ms = 0;
  std::vector<Ino> changed = {};       // they have another version
  std::vector<Ino> unnamed = {};       // they have no name, and this session does not keep them
  std::vector<LeaseNews> leases = {};  // all of this session
  std::vector<InodeInfo> above = {};
  std::vector<RoomReply> room = {};  // none if that question fails
  uint32_t waited_ms = 0;  // the leader read all this so long after the request had arrived
  uint32_t level = 0;      // as in OpenMountReply
  LogIndex index = 0;      // the answer is the state after this entry
  int64_t time_ms = 0;     // of the log
  Requester who = {};      // of the ticket
  // The leases count as renewed so long after the request had arrived.
  uint32_t renewed_ms = 0;
  DFS_MESSAGE(RenewMountReply, lease_ms, changed, unnamed, leases, above, room, waited_ms, level,
              index, time_ms, who, renewed_ms)
};
// Renews the session and its leases, and asks for news of open files. It makes no log entry.
struct RenewMount {
  MountId mount = 0;
  std::vector<OpenVersion> open = {};
  uint32_t wait_ms = 0;            // the answer waits so long for a recall, but 3 s at most
  std::vector<Ino> above = {};     // directories on the way to its leases: the answer tells of them
  std::vector<GetRoom> room = {};  // one at most
  using Reply = RenewMountReply;
  const char* invalid() const;
  DFS_MESSAGE(RenewMount, mount, open, wait_ms, above, room)
};

struct MountChanged {
  Receipt receipt;
  bool again = false;  // of KeepFile: the heads still remove the tree of the file; ask again
  DFS_MESSAGE(MountChanged, receipt, again)
};
// Ends a session. A session that has ended is no error.
struct CloseMount {
  MountId mount = 0;
  StreamId stream = 0;  // of its batches; it ends too
  using Reply = MountChanged;
  DFS_MESSAGE(CloseMount, mount, stream)
};

// Keeps a file that lost its last name. The heads take it from history, so the answer is `expired`
// if its content was forgotten. A file that has a name is no error.
struct KeepFile {
  MountId mount = 0;
  Ino ino = 0;
  Caller as = {};
  using Reply = MountChanged;
  const char* invalid() const { return as.invalid(); }
  DFS_MESSAGE(KeepFile, mount, ino, as)
};
// The session no longer keeps the file, and has no lock on it.
struct ReleaseFile {
  MountId mount = 0;
  Ino ino = 0;
  using Reply = MountChanged;
  DFS_MESSAGE(ReleaseFile, mount, ino)
};

enum class FileLockMode : uint8_t { none = 0, shared = 1, exclusive = 2 };

// Locks of flock(2) and of fcntl(2) do not see each other, nor the locks on paths (locks.h).
struct FileLock {
  MountId mount = 0;
  uint64_t owner = 0;  // within the mount
  FileLockMode mode = FileLockMode::none;
  uint64_t from = 0;
  uint64_t until = UINT64_MAX;  // past the end
  bool flock = false;
  uint32_t pid = 0;
  // The holder has closed a descriptor. If that was the last one, the release is on its way.
  bool closing = false;
  bool same_owner(const FileLock& other) const;
  bool conflicts(const FileLock& other) const;
  const char* invalid() const;
  DFS_FIELDS(mount, owner, mode, from, until, flock, pid, closing)
};
// Gives the owner of `lock` exactly that mode in its range: splits and merges as POSIX says.
void apply_lock(std::vector<FileLock>& locks, const FileLock& lock);
// Gives `lock.closing` to all locks of its owner.
void mark_locks(std::vector<FileLock>& locks, const FileLock& lock);

struct FileLockReply {
  FileLock blocker = {};  // mode `none`: no lock is in the way
  InodeInfo info = {};    // of a file that was locked: the holder drops what it cached before
  Receipt receipt = {};
  Lease lease = {};  // if `claims` got one
  DFS_MESSAGE(FileLockReply, blocker, info, receipt, lease)
};
// Sets or releases a lock, unless another is in the way. It does not wait. `too_large` with reason
// "locks" over a limit.
struct SetFileLock {
  Ino ino = 0;
  Caller as = {};
  FileLock lock = {};
  bool marks = false;  // it only does mark_locks()
  // If the file has no locks, the mount gets a lease on all of them in place of this lock.
  bool claims = false;
  using Reply = FileLockReply;
  const char* invalid() const { return first_reason({as.invalid(), lock.invalid()}); }
  DFS_MESSAGE(SetFileLock, ino, as, lock, marks, claims)
};
// Tells the first lock that is in the way. It makes no log entry.
struct TestFileLock {
  Ino ino = 0;
  Caller as = {};
  FileLock lock = {};
  using Reply = FileLockReply;
  const char* invalid() const { return first_reason({as.invalid(), lock.invalid()}); }
  DFS_MESSAGE(TestFileLock, ino, as, lock)
};

struct ReturnedLease {
  Lease lease;  // the heads ignore it unless they have it with this stamp
  bool keeps_read = false;
  std::vector<FileLock> locks = {};  // of a lease on locks: those that programs hold now
  DFS_FIELDS(lease, keeps_read, locks)
};
// Ends leases, or makes write leases read leases. The locks count also after a break.
struct ReturnLeases {
  MountId mount = 0;
  std::vector<ReturnedLease> leases = {};
  using Reply = MountChanged;
  const char* invalid() const;
  DFS_MESSAGE(ReturnLeases, mount, leases)
};

struct MountView {
  MountId mount = 0;
  std::string user;
  std::string host;
  std::string path;
  std::string directory;
  int64_t opened_ms = 0;
  uint64_t held_files = 0;
  DFS_FIELDS(mount, user, host, path, directory, opened_ms, held_files)
};
struct MountList {
  std::vector<MountView> mounts;
  bool more = false;  // ask again with `after` = the last one
  DFS_MESSAGE(MountList, mounts, more)
};
// Administrators see all sessions, other users their own.
struct ListMounts {
  MountId after = 0;
  using Reply = MountList;
  DFS_MESSAGE(ListMounts, after)
};

}  // namespace dfs
