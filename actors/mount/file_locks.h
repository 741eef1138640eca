// The locks of flock(2) and fcntl(2). The heads grant them; this side orders, waits and keeps
// caches right. Writes are committed before a lock changes, and a new holder drops what it had
// cached.
//
// A file without other holders gets a lease on all its locks. The mount then grants them itself.
#pragma once

#include <deque>
#include <list>
#include <map>

#include "actors/mount/mounted_file.h"

namespace dfs::mount {

class FileLocks {
 public:
  using FilePointer = std::shared_ptr<MountedFile>;
  explicit FileLocks(MountCommon& common) : common_(common) {}

  // The lock that is in the way; its mode is `none` if there is none.
  Task<Result<FileLock>> test(FilePointer file, Caller as, FileLock lock);
  // EAGAIN if a lock is in the way.
  Task<Result<void>> set(FilePointer file, Caller as, FileLock lock);
  // Waits instead, or fails with EDEADLK. While `sleeps` was last told true, the flow waits for
  // another holder, and its caller may end it.
  Task<Result<void>> wait(FilePointer file, Caller as, FileLock lock,
                          std::function<void(bool)> sleeps);
  // Until the locks of this owner end, the same call fails with EAGAIN on all other mounts.
  Task<Result<void>> keep_others_away(FilePointer file, Caller as, uint64_t owner);
  // Releases all locks of an owner, in the background. drain() waits for that.
  void release(const FilePointer& file, uint64_t owner, bool flock);
  Task<void> drain(Ino ino);
  // A descriptor of the owner is being closed. If it is the last one, the kernel tells that only
  // after close(2) has returned. So the heads mark the locks, and others wait for the outcome.
  void mark_closing(const FilePointer& file, uint64_t owner, bool flock);
  // Ends the marks of owners that have other descriptors.
  void tick();

  bool has_work(Ino ino) const { return files_.contains(ino); }
  void session_ended();
  // Nothing while a request about them is under way.
  std::optional<std::vector<FileLock>> held_on(Ino ino) const;

  // Takes the locks and calls of a predecessor. The calls start once the leases are known.
  void inherit(const std::map<Ino, FilePointer>& files);
  void start_inherited();

 private:
  struct LockCall {
    Caller as;
    FileLock lock;
    bool marks = false;  // SetFileLock::marks
    std::optional<Result<FileLock>> blocker = {};
    Note note = {};
  };
  struct LockedFile {
    FilePointer file;
    std::vector<FileLock> held;  // by this mount
    std::deque<std::shared_ptr<LockCall>> calls;
    std::optional<Instant> marked;
    bool asks = false;  // SetFileLock is under way
    bool is_served = false;
    Note note;  // of `held`
  };
  struct LockSleeper {
    Ino ino;
    FileLock wanted;
  };

  std::shared_ptr<LockCall> enqueue(const FilePointer& file, LockCall call);
  void note(LockedFile& locked);
  bool may_hold(Ino ino, uint64_t owner, bool flock) const;
  Task<Result<FileLock>> find_blocker(FilePointer file, Caller as, FileLock lock);
  Task<Result<FileLock>> attempt(FilePointer file, Caller as, FileLock lock);
  Task<void> serve(LockedFile& locked);
  Task<Result<FileLock>> send(LockedFile& locked, LockCall& call);
  Task<Result<bool>> grant(LockedFile& locked, const LockCall& call, bool is_current);
  bool has_lease(Ino ino) const;
  const FileLock* local_blocker(Ino ino, FileLock lock) const;
  bool closes_cycle(Ino ino, const FileLock& wanted) const;

  MountCommon& common_;
  std::map<Ino, LockedFile> files_;
  std::list<LockSleeper> sleepers_;
  Signal changed_;
};

}  // namespace dfs::mount
