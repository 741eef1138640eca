// A mount, as the calls of a kernel see it. It runs on the thread of a Client, over any Bus.
//
// The caller may destroy the flow of a call at any time. Accepted writes and releases of locks then
// go on in the background. Names and attributes are in file_system.cc, open files in handles.cc,
// extended attributes in xattrs.cc.
#pragma once

#include <map>
#include <memory>
#include <set>

#include "actors/mount/directories.h"
#include "actors/mount/file_locks.h"

namespace dfs::mount {

// The program that calls.
struct Who {
  Caller as = {};
  uint32_t pid = 0;
};

struct InodeView {
  InodeInfo info;
  Duration lasts{};  // how long the kernel may keep it, and its name
};

// In a personal mount, the local user and the user of the ticket swap their numbers.
struct IdSwap {
  uint32_t local = 0;
  uint32_t remote = 0;
  uint32_t operator()(uint32_t id) const {
    return id == local ? remote : id == remote ? local : id;
  }
};

struct OpenMode {
  bool read = true;
  bool write = false;
};

class FileSystem;

// One open(2). Destroying it releases its locks and commits its writes, in the background.
class FileHandle {
 public:
  FileHandle(FileSystem& system, std::shared_ptr<MountedFile> file, Caller as, OpenMode mode);
  ~FileHandle();
  FileHandle(const FileHandle&) = delete;
  FileHandle& operator=(const FileHandle&) = delete;

  MountedFile& file() const { return *file_; }

  Task<Result<std::vector<Payload>>> read(FileRange range);
  Task<Result<void>> write(WriteCall call);
  // Resizes, extends or punches.
  Task<Result<void>> edit(Edit edit, FileRange range);
  Task<Result<uint64_t>> copy(FileHandle& source, uint64_t source_offset, FileRange range);
  // fsync(2) and close(2). Each handle hears once of writes that were lost.
  Task<Result<void>> sync();
  Task<Result<void>> close(uint64_t lock_owner);

  Task<Result<FileLock>> test_lock(FileLock lock);
  // With `sleeps` it waits, as FileLocks::wait().
  Task<Result<void>> set_lock(FileLock lock, std::function<void(bool)> sleeps = {});

 private:
  // The run of reads that follow each other.
  struct Stream {
    uint64_t next = 0;
    uint64_t bytes = 0;
    uint64_t ahead = 0;  // up to there it was read ahead
    bool reading_ahead = false;
  };
  static Task<void> read_ahead(std::shared_ptr<MountedFile> file, std::shared_ptr<Stream> stream,
                               uint64_t until);
  bool is_usable();
  Result<void> take_failure();

  FileSystem& system_;
  const std::shared_ptr<MountedFile> file_;
  const Caller as_;
  const OpenMode mode_;
  const uint64_t lock_losses_;
  uint64_t failures_told_;
  std::set<std::pair<uint64_t, bool>> lock_owners_;  // each with FileLock::flock
  const std::shared_ptr<Stream> stream_ = std::make_shared<Stream>();
};
using HandlePointer = std::unique_ptr<FileHandle>;

class FileSystem {
 public:
  FileSystem(Client& client, Kernel& kernel, MountSettings settings);
  ~FileSystem();  // after all handles

  Task<Result<void>> start();
  // Commits all writes and ends the session. Fails if writes are left after the patience.
  Task<Result<void>> stop();
  MountCommon& common() { return common_; }
  Ino root() const { return common_.session.opened().root.ino; }

  Task<Result<InodeView>> look_up(Who who, Ino directory, std::string name);
  Task<Result<InodeView>> attributes(Who who, Ino ino);
  Task<Result<void>> check_access(Who who, Ino ino, uint32_t rights);
  Task<Result<RoomReply>> room(Who who, Ino ino);
  Task<Result<InodeView>> make(MakeInode request);
  Task<Result<InodeView>> link(AddName request);
  Task<Result<void>> remove(RemoveName request);
  Task<Result<void>> move(MoveName request);
  Task<Result<InodeView>> change(ChangeInode request);
  // Before a write, a truncation or a change of the owner.
  Task<Result<void>> drop_set_id(Who who, Ino ino);

  std::unique_ptr<DirectoryReader> open_directory(Who who, Ino ino);
  // The attributes that came with an entry, if they are still good.
  std::optional<InodeView> view_of(Ino directory, const DirectoryPage& page,
                                   const ListEntry& entry);
  Ino parent_of(Ino directory);

  // ESTALE if the name that the kernel knows leads elsewhere now. The kernel then looks it up
  // again.
  Task<Result<HandlePointer>> open(Who who, Ino ino, OpenMode mode);
  Task<Result<HandlePointer>> create(MakeInode request, OpenMode mode);
  Task<Result<void>> truncate(Who who, Ino ino, uint64_t size);

  // Access lists are the attributes system.posix_acl_*, in the kernel's format.
  Task<Result<std::string>> get_xattr(Who who, Ino ino, std::string name);
  Task<Result<std::string>> list_xattrs(Who who, Ino ino);  // each name ends with NUL
  Task<Result<void>> set_xattr(ChangeXattr request);

  size_t open_files() const { return files_.size(); }
  bool is_away() const;  // the heads do not answer

  IdSwap uids;
  IdSwap gids;

 private:
  friend class FileHandle;
  using FilePointer = std::shared_ptr<MountedFile>;

  template <Request R>
  Task<Result<typename R::Reply>> ask_about(Ino ino, R request) {
    const FilePointer file = find_file(ino);
    co_return DFS_AWAIT(file ? file->ask(request) : common_.session.ask(request));
  }
  template <Request R>
  Task<Result<InodeView>> change_names(R request, const At& named);
  InodeView learn(const InodeInfo& info, AsOf as_of);
  InodeView learn(const InodesChanged& changed, Instant asked);
  InodeView learn_name(Ino directory, std::string_view name, const InodeInfo& info, AsOf as_of);
  InodeView view_of(const KnownInode& known);
  Task<Result<void>> set_acl(ChangeXattr request);

  FilePointer find_file(Ino ino) const;
  HandlePointer handle_of(Ino ino, Caller as, OpenMode mode);
  Task<Result<HandlePointer>> open_inode(Caller as, Ino ino, OpenMode mode, bool checks_name);
  void retire_if_unused(const FilePointer& file);
  Task<void> release_kept(MountId mount, Ino ino);
  Task<void> tick();
  Task<void> renew();
  Task<void> refresh(FilePointer file, bool unnamed);

  MountCommon common_;
  NamesAhead names_{common_};
  FileLocks locks_{common_};
  std::map<Ino, FilePointer> files_;
  std::set<Ino> refreshing_;
  std::set<uint32_t> opening_again_;  // programs whose open got ESTALE
  RoomReply last_room_;
  Instant renewed_;
  TaskScope timers_;
};

}  // namespace dfs::mount
