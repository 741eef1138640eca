// The locks of flock(2) and fcntl(2): one row for each locked file. One log entry splits, merges
// and converts ranges at once, as POSIX demands.
#include <algorithm>

#include "actors/monitor/mounts/callers.h"
#include "actors/monitor/mounts/inode_paths.h"
#include "actors/monitor/mounts/lease_changes.h"
#include "actors/monitor/mounts/mount_sessions.h"
#include "actors/monitor/mounts/nameless.h"
#include "actors/monitor/mounts/operations.h"
#include "messages/reasons.h"

namespace dfs {

namespace {

constexpr uint64_t kBrokenLeaseOwner = UINT64_MAX;

struct FileLocksRow {
  static constexpr bool kVersioned = false;
  std::vector<FileLock> locks;  // by their first byte
  DFS_FIELDS(locks)
};

Result<std::vector<FileLock>> locks_on(Rows& rows, Ino ino) {
  DFS_VALUE(auto row, rows.get<FileLocksRow>(keys::with_u64(keys::kFileLocks, ino)));
  return row ? std::move(row->locks) : std::vector<FileLock>();
}

void store_locks(VersionedRows& rows, Ino ino, std::vector<FileLock> locks) {
  const std::string key = keys::with_u64(keys::kFileLocks, ino);
  locks.empty() ? rows.erase<FileLocksRow>(key) : rows.put(key, FileLocksRow{std::move(locks)});
}

// The caller has made sure that no other mount has a lock on the file.
Result<void> replace_locks(VersionedRows& rows, MountId mount, Ino ino,
                           std::vector<FileLock> locks) {
  for (FileLock& lock : locks) lock.mount = mount;
  DFS_VALUE(const bool kept, keeps_nameless(rows, mount, ino));
  DFS_CHECK(set_held(rows, mount, ino, kept || !locks.empty()));
  store_locks(rows, ino, std::move(locks));
  return {};
}

}  // namespace

// Whoever can open the file may lock it.
Result<FileLockReply> test_file_lock(Rows& rows, const TestFileLock& request,
                                     const Requester& who) {
  DFS_VALUE(const Located file, locate_content(rows, At{request.ino}, who, 0));
  if (!who.has_open(file.ino) && !owns(who, file.inode) && !may(who, file.inode, kMayWrite)) {
    DFS_CHECK(check_rights(who, file.inode, kMayRead, file.path));
  }
  FileLockReply reply;
  DFS_VALUE(reply.info, full_info_of(rows, file.ino, file.inode));
  DFS_VALUE(const std::vector<FileLock> locks, locks_on(rows, request.ino));
  for (const FileLock& held : locks) {
    if (!held.conflicts(request.lock)) continue;
    DFS_VALUE(const auto session, rows.get<MountRow>(mount_key(held.mount)));
    if (!session) continue;
    reply.blocker = held;
    break;
  }
  return reply;
}

Result<FileLockReply> set_file_lock(VersionedRows& rows, const SetFileLock& request) {
  FileLock lock = request.lock;
  lock.closing = lock.closing && rows.knows_open_files();
  DFS_CHECK(session_of(rows, lock.mount, rows.requester()));
  DFS_CHECK(act_for(rows, request.as));
  FileLockReply reply;
  if (lock.mode != FileLockMode::none) {
    DFS_VALUE(reply, test_file_lock(rows, {request.ino, {}, lock}, rows.requester()));
  }
  reply.receipt = rows.receipt();
  if (reply.blocker.mode != FileLockMode::none) return reply;
  DFS_VALUE(std::vector<FileLock> locks, locks_on(rows, request.ino));
  if (request.claims && locks.empty() && lock.mode != FileLockMode::none) {
    DFS_VALUE(reply.lease, lease_locks(rows, lock.mount, request.ino));
    if (reply.lease.kind != LeaseKind::none) return reply;
  }
  request.marks&& rows.knows_open_files() ? mark_locks(locks, lock) : apply_lock(locks, lock);
  if (locks.size() > kFileLocksMax) {
    return Error{Code::too_large,
                 "a file has at most " + std::to_string(kFileLocksMax) + " locked ranges",
                 {{"reason", reason::kLocks}}};
  }
  const bool locked = std::any_of(locks.begin(), locks.end(),
                                  [&](const FileLock& each) { return each.mount == lock.mount; });
  DFS_VALUE(const bool kept, keeps_nameless(rows, lock.mount, request.ino));
  DFS_CHECK(set_held(rows, lock.mount, request.ino, locked || kept));
  store_locks(rows, request.ino, std::move(locks));
  return reply;
}

Result<void> lock_whole_file(VersionedRows& rows, MountId mount, Ino ino) {
  const FileLock all{.owner = kBrokenLeaseOwner, .mode = FileLockMode::exclusive};
  std::vector<FileLock> both = {all, all};
  both.back().flock = true;
  return replace_locks(rows, mount, ino, std::move(both));
}

Result<void> take_returned_locks(VersionedRows& rows, MountId mount, const ReturnedLease& returned,
                                 bool is_held) {
  DFS_VALUE(const std::vector<FileLock> locks, locks_on(rows, returned.lease.ino));
  const auto stands_in = [&](const FileLock& lock) {
    return lock.mount == mount && lock.owner == kBrokenLeaseOwner &&
           lock.mode == FileLockMode::exclusive && lock.from == 0 && lock.until == UINT64_MAX;
  };
  const bool was_broken = locks.size() == 2 && std::ranges::all_of(locks, stands_in);
  if (!is_held && !was_broken) return {};
  return replace_locks(rows, mount, returned.lease.ino, returned.locks);
}

Result<void> drop_file_locks(VersionedRows& rows, MountId mount, Ino ino) {
  DFS_VALUE(std::vector<FileLock> locks, locks_on(rows, ino));
  std::erase_if(locks, [&](const FileLock& lock) { return lock.mount == mount; });
  store_locks(rows, ino, std::move(locks));
  return {};
}

}  // namespace dfs
