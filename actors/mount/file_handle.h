// One open(2) of a regular file.
#pragma once

#include <map>
#include <memory>

#include "actors/mount/file_locks.h"
#include "actors/mount/read_stream.h"

namespace dfs::mount {

struct OpenMode {
  bool read = true;
  bool write = false;
  bool executes = false;  // it reads by the right to execute
};

// Destroying it releases its locks and commits its writes, in the background.
class FileHandle {
 public:
  // `closed` is called at its end.
  FileHandle(MountCommon& common, FileLocks& locks, std::shared_ptr<MountedFile> file, Caller as,
             OpenMode mode, std::function<void(const std::shared_ptr<MountedFile>&)> closed);
  FileHandle(MountCommon& common, FileLocks& locks, std::shared_ptr<MountedFile> file,
             Inherited<HandleNote> noted,
             std::function<void(const std::shared_ptr<MountedFile>&)> closed);
  ~FileHandle();
  FileHandle(const FileHandle&) = delete;
  FileHandle& operator=(const FileHandle&) = delete;

  MountedFile& file() const { return *file_; }
  // A put has replaced the content that it reads, and history no longer has that.
  bool is_stale() const { return replaced() != nullptr && replaced()->is_lost(); }

  Task<Result<std::vector<Payload>>> read(FileRange range);
  Task<Result<uint64_t>> seek(uint64_t offset, bool data);
  Task<Result<void>> write(WriteCall call);
  // Resizes, extends or punches. Like a copy, it applies once for its call.
  Task<Result<void>> edit(Edit edit, FileRange range, Cause call = 0);
  Task<Result<uint64_t>> copy(FileHandle& source, uint64_t source_offset, FileRange range,
                              Cause call = 0);
  // fsync(2) and close(2). Each handle hears once of writes that were lost while it was open.
  // fsync(2) also tells of an earlier loss that no program has heard of.
  Task<Result<void>> sync();
  Task<Result<void>> close(uint64_t lock_owner, uint32_t pid = 0);

  Task<Result<FileLock>> test_lock(FileLock lock);
  // With `sleeps` it waits, as FileLocks::wait().
  Task<Result<void>> set_lock(FileLock lock, std::function<void(bool)> sleeps = {});

  void note_creation();  // this open has made the file
  // The kernel gets the handle under this number. A successor finds it from now on.
  void keep(uint64_t number);
  void inherit(Inherited<LockOwnerNote> owner);

  bool bypasses_pages = false;  // the kernel sends its writes directly

 private:
  bool follow_stream(const FileRange& range);
  // Null unless the handle reads, and a put has replaced that content.
  ReplacedContent* replaced() const { return mode_.read ? generation_->replaced.get() : nullptr; }
  void count_in();
  bool is_usable();
  Result<void> check_change(bool shortens = false);
  void note_change();
  bool guards_shared_memory(const FileLock& lock) const;
  bool may_have_flag(const WriteCall& call) const;
  Task<bool> is_append(const WriteCall& call);
  Task<Result<void>> take(WriteCall call);
  Task<Result<void>> report_failure(bool ends);

  MountCommon& common_;
  FileLocks& locks_;
  const std::shared_ptr<MountedFile> file_;
  const std::shared_ptr<Generation> generation_;
  const Caller as_;
  const OpenMode mode_;
  const std::function<void(const std::shared_ptr<MountedFile>&)> closed_;
  const uint64_t lock_losses_;
  uint64_t failures_told_;
  bool has_created_ = false;
  bool has_used_flags_ = false;            // RWF_APPEND or RWF_NOAPPEND
  std::optional<uint32_t> last_writer_;    // a thread
  std::optional<uint64_t> displaced_end_;  // the kernel's size, after an append that went elsewhere
  size_t appends_in_doubt_ = 0;
  Signal doubt_ended_;
  std::map<std::pair<uint64_t, bool>, Note> lock_owners_;  // each with FileLock::flock
  uint64_t number_ = 0;
  Note note_;
  ReadStream stream_;
};
using HandlePointer = std::unique_ptr<FileHandle>;

}  // namespace dfs::mount
