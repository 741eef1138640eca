// What a worker notes for its successor. The successor may be another release, so these follow the
// rules of messages: a new field has a default that means "as before". Any other change, also of
// the notebook or the inbox, needs a new kKeptFormat.
#pragma once

#include "actors/mount/kept/notebook.h"
#include "actors/mount/status/mount_status.h"
#include "messages/doors/past.h"

namespace dfs::mount {

inline constexpr uint64_t kKeptFormat = 1;

enum class NoteKind : uint8_t {
  greeting = 1,  // the kernel's first message, as it came
  call = 2,      // likewise a request without an answer, or an interrupt of one
  answer = 3,    // the last answer to the kernel, as it left
  session = 4,
  sent = 5,
  outcome = 6,
  stream = 7,
  queued = 8,
  file = 9,
  handle = 10,
  commit = 11,
  write = 12,
  loss = 13,
  locks = 14,
  lock_call = 15,
  directory = 16,
  page = 17,
  name = 18,
  removed = 19,
  lock_owner = 20,
  lease = 21,
  losses = 30,
  lost_file = 31,
  past_view = 32,
  past_file = 33,
  late_call = 34,
  echoed = 35,
};

// What a change is made for: a call of the kernel, or a commit of writes. 0: it may apply twice.
using Cause = uint64_t;
inline constexpr Cause kCauseOfCommit = Cause{1} << 63;  // the numbers of calls lack this bit

// A call may make several changes. Each has a cause of its own.
enum class CallStep : uint8_t { own, set_id, capabilities, edit, extension, set_id_again };
inline constexpr CallStep kLastCallStep = CallStep::set_id_again;
inline constexpr int kStepShift = 60;
constexpr Cause cause_of(Cause call, CallStep step) {
  return call == 0 ? 0 : call | static_cast<Cause>(step) << kStepShift;
}
constexpr Cause call_behind(Cause cause) {
  return cause & ~(Cause{7} << kStepShift);
}

#define DFS_NOTE(kind, ...)                         \
  static constexpr NoteKind kKind = NoteKind::kind; \
  DFS_FIELDS(__VA_ARGS__)

struct NotedError {
  Code code = Code::ok;
  std::string text = {};
  std::map<std::string, std::string> cause = {};
  DFS_FIELDS(code, text, cause)

  static NotedError of(const Error& error) { return {error.code, error.text, error.cause}; }
  Error error() const { return {code, text, cause}; }
};

struct SessionNote {
  OpenMountReply opened = {};
  std::string address = {};               // the heads remember their answers by it
  std::vector<std::string> brokers = {};  // with those that the mount has found
  ChangeOrigin confirmed = {};            // without a writer: of a release that knows no origins
  NotedError shut_out = {};
  DFS_NOTE(session, opened, address, brokers, confirmed, shut_out)
};

// A change that may be at the heads.
struct SentNote {
  Cause cause = 0;
  Type type = Type::None;
  Blob request = {};
  uint64_t number = 0;
  int64_t sent_ms = 0;
  DFS_NOTE(sent, cause, type, request, number, sent_ms)
};

// The change has taken effect.
struct OutcomeNote {
  Cause cause = 0;
  Blob reply = {};      // InodesChanged, or empty
  uint64_t copied = 0;  // bytes, by copy_file_range(2)
  DFS_NOTE(outcome, cause, reply, copied)
};

// The queue of write-back.
struct StreamNote {
  StreamId stream = 0;
  uint64_t batches = 0;
  uint64_t sent = 0;  // so many changes may be at the heads
  std::vector<InodeRange> numbers = {};
  Ino last_made = 0;
  std::string failure = {};  // of a release without LossesNote
  bool has_packs = false;
  DFS_NOTE(stream, stream, batches, sent, numbers, last_made, failure, has_packs)
};

// A PendingChange.
struct QueuedNote {
  uint64_t place = 0;  // rises along the queue
  QueuedChange change = {};
  std::vector<Ino> touched = {};
  std::string path = {};
  uint64_t bytes = 0;
  uint64_t event_bytes = 0;
  uint32_t uid = 0;
  uint32_t acting_uid = 0;
  bool ends_victim = false;
  Ino pool_directory = 0;
  uint64_t file_offset = 0;
  uint32_t mode = 0;
  Blob member = {};  // the content of writes, if it is too large for their request
  std::vector<Ino> way = {};
  std::string pool = {};
  uint64_t size_before = 0;
  DFS_NOTE(queued, place, change, touched, path, bytes, event_bytes, uid, acting_uid, ends_victim,
           pool_directory, file_offset, mode, member, way, pool, size_before)
};

// What the heads have refused since the last `dfsctl mount resume`.
struct LossesNote {
  uint64_t changes = 0;
  std::string why = {};
  Blob inodes = {};  // for each its number, and a byte of marks
  bool has_all_inodes = true;
  std::vector<RescuedView> rescued = {};
  DFS_NOTE(losses, changes, why, inodes, has_all_inodes, rescued)
};
// Bytes that the heads have refused, until they are saved.
struct LostFileNote {
  Ino ino = 0;
  std::string path = {};
  std::vector<Ino> directories = {};  // that may get the copy, the best first
  Caller as = {};
  Blob content = {};
  bool is_whole = true;  // else zeros stand for the bytes that the file had before
  // One at most. The cluster has the bytes under this name, but has refused their rename.
  std::vector<CachedName> former = {};
  DFS_NOTE(lost_file, ino, path, directories, as, content, is_whole, former)
};

struct NotedGeneration {
  uint64_t node = 0;
  InodeInfo info = {};
  LogIndex index = 0;
  DFS_FIELDS(node, info, index)
};
struct NotedPermit {
  uint32_t uid = 0;
  OpenPermit permit = {};
  DFS_FIELDS(uid, permit)
};
// A MountedFile.
struct FileNote {
  NotedGeneration present = {};
  std::vector<NotedGeneration> earlier = {};
  Caller reader = {};
  std::vector<NotedPermit> permits = {};
  MountId kept_by = 0;
  uint64_t lock_losses = 0;
  uint64_t failures = 0;
  uint64_t failures_reported = 0;
  NotedError failure = {};
  ChangeOrigin of_dirty_pages = {};
  DFS_NOTE(file, present, earlier, reader, permits, kept_by, lock_losses, failures,
           failures_reported, failure, of_dirty_pages)
};

// A FileHandle.
struct HandleNote {
  uint64_t handle = 0;  // the kernel's number for it
  uint64_t node = 0;
  Caller as = {};
  bool reads = false;
  bool writes = false;
  bool bypasses_pages = false;
  uint64_t lock_losses = 0;
  uint64_t failures_told = 0;
  DFS_NOTE(handle, handle, node, as, reads, writes, bypasses_pages, lock_losses, failures_told)
};
// The end of the handle releases the locks of this owner.
struct LockOwnerNote {
  uint64_t handle = 0;
  uint64_t owner = 0;
  bool flock = false;
  DFS_NOTE(lock_owner, handle, owner, flock)
};

// Writes and attributes of a file that go to the heads together.
struct CommitNote {
  Cause cause = 0;  // rises along the commits of a file
  Ino ino = 0;
  Blob request = {};                       // CommitWrites, without the bytes
  std::vector<InodeInfo> attributes = {};  // one at most
  bool has_time = false;
  uint64_t lock_losses = 0;
  uint64_t failures = 0;
  DFS_NOTE(commit, cause, ino, request, attributes, has_time, lock_losses, failures)
};
// The note holds the bytes.
struct WriteNote {
  Cause commit = 0;
  uint64_t offset = 0;
  int64_t ms = 0;
  DFS_NOTE(write, commit, offset, ms)
};

// Lost writes of a closed file that no program has heard of.
struct LossNote {
  Ino ino = 0;
  NotedError error = {};
  bool guards_name = true;
  bool fails_directory = true;
  DFS_NOTE(loss, ino, error, guards_name, fails_directory)
};

// The system call of this thread has begun before a silence of the heads.
struct LateCallNote {
  uint32_t pid = 0;
  ChangeOrigin origin = {};
  DFS_NOTE(late_call, pid, origin)
};

// The kernel has heard of the changes of other clients up to this log entry.
struct EchoedNote {
  LogIndex index = 0;
  DFS_NOTE(echoed, index)
};

struct LocksNote {
  Ino ino = 0;
  std::vector<FileLock> held = {};
  DFS_NOTE(locks, ino, held)
};
// A lease on locks. After a break, renewals do not tell of it, but it locks the whole file.
struct LeaseNote {
  Lease lease = {};
  DFS_NOTE(lease, lease)
};
struct LockCallNote {
  Ino ino = 0;
  Caller as = {};
  FileLock lock = {};
  bool marks = false;
  DFS_NOTE(lock_call, ino, as, lock, marks)
};

// A DirectoryReader, and the names that it has told from a position on.
struct DirectoryNote {
  uint64_t handle = 0;
  Ino ino = 0;
  Caller as = {};
  bool fills_kernel = false;
  DFS_NOTE(directory, handle, ino, as, fills_kernel)
};
struct PageNote {
  uint64_t handle = 0;
  uint64_t first = 0;
  std::vector<std::string> names = {};
  DFS_NOTE(page, handle, first, names)
};

// A name that the kernel has.
struct NameNote {
  Ino in = 0;
  std::string name = {};
  Ino ino = 0;
  int64_t until = 0;  // nanoseconds of BusClock, which all processes of a machine share
  bool file = true;
  std::vector<uint32_t> spared = {};  // threads that have had their ESTALE for it
  bool directory = false;
  DFS_NOTE(name, in, name, ino, until, file, spared, directory)
};
// The kernel still has this inode, and the heads may not.
struct RemovedNote {
  InodeInfo info = {};
  DFS_NOTE(removed, info)
};

// A directory with all below it, at one moment (past_views.h).
struct PastView {
  uint64_t slot = 0;
  uint64_t parent = 0;  // the kernel's number for the hidden directory that has it
  Moment at = {};
  std::string top = {};
  Ino top_ino = 0;
  bool is_snapshot = true;  // else a program may still amend a version of that moment
  bool operator==(const PastView&) const = default;
  DFS_NOTE(past_view, slot, parent, at, top, top_ino, is_snapshot)
};
// A PastFile.
struct PastFileNote {
  uint64_t handle = 0;
  uint64_t node = 0;
  PastPlace place = {};
  Caller as = {};
  InodeInfo info = {};
  DFS_NOTE(past_file, handle, node, place, as, info)
};

#undef DFS_NOTE

}  // namespace dfs::mount
