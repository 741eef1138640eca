// The kernel's calls on open files.
#include <fcntl.h>
#include <sys/file.h>
#include <unistd.h>

#include "actors/mount/fuse_call.h"

namespace dfs::mount {

namespace {

constexpr size_t kPiecesMax = 512;  // of one answer; writev(2) takes 1024
constexpr int kOpenedByExec = 040;  // the kernel's __FMODE_EXEC

FileRange range_of(off_t offset, uint64_t length) {
  return {static_cast<uint64_t>(offset), length};
}

// The appends of a log bypass the kernel's pages, where readers would find them at a wrong place.
// That way allows no shared mapping, and it leaves security.capability to the mount.
fuse_file_info keep_handle(const FuseCall& call, HandlePointer handle, int flags) {
  handle->bypasses_pages = (flags & (O_ACCMODE | O_APPEND)) == (O_WRONLY | O_APPEND) &&
                           !handle->file().committed().has_xattrs;
  fuse_file_info opened{};
  opened.fh = call.id;
  opened.keep_cache = handle->file().pages.trusted;
  opened.direct_io = handle->bypasses_pages;
  handle->keep(opened.fh);
  call.device.files[opened.fh] = std::move(handle);
  return opened;
}

Answered open_file(FuseCall call, fuse_file_info* file) {
  const int flags = file->flags;
  DFS_AWAIT_VALUE(HandlePointer handle,
                  call.system.open(call.who(), call.node, open_mode_of(flags)));
  const fuse_file_info opened = keep_handle(call, std::move(handle), flags);
  co_return sent(fuse_reply_open(call.request, &opened));
}

IfTaken if_taken(int flags) {
  if ((flags & O_EXCL) != 0) return IfTaken::fail;
  return (flags & O_TRUNC) != 0 ? IfTaken::truncate : IfTaken::open;
}

Answered create_file(FuseCall call, const char* name, mode_t mode, fuse_file_info* file) {
  const int flags = file->flags;
  const Who who = call.who();
  MakeInode request{call.at(name), who.as, FileType::file, mode & 07777,
                    fuse_req_ctx(call.request)->umask};
  request.nameless = (flags & O_TMPFILE) == O_TMPFILE;
  if (request.nameless) request.at = {call.ino};
  DFS_AWAIT_VALUE(CreatedFile made,
                  call.system.create(who, request, open_mode_of(flags), if_taken(flags)));
  const fuse_entry_param entry = call.entry_of(made.view);
  const fuse_file_info opened = keep_handle(call, std::move(made.handle), flags);
  co_return sent(fuse_reply_create(call.request, &entry, &opened));
}

// A successor may repeat a read that has its answer. So the kernel may release the handle
// meanwhile.
Answered read_bytes(FuseCall call, size_t size, off_t offset, fuse_file_info* file) {
  const std::shared_ptr<FileHandle> handle = call.device.files.at(file->fh);
  DFS_AWAIT_VALUE(std::vector<Payload> pieces, handle->read(range_of(offset, size)));
  co_return call.answer_bytes(std::move(pieces));
}

// The kernel does this before a write, but Linux 6.1 does not if the write bypasses its pages.
Task<Result<void>> drop_capabilities(FuseCall call) {
  Who who = call.who();
  const std::string name(kCapabilities);
  const Result<std::string> found = DFS_AWAIT(call.system.get_xattr(who, call.ino, name));
  if (!found) co_return Result<void>();
  who.call = cause_of(call.id, CallStep::capabilities);
  const ChangeXattr removal{call.ino, who.as, {name, {}}, XattrAction::remove};
  co_return DFS_AWAIT(call.system.set_xattr(who, removal));
}

// After a write with O_SYNC the kernel calls fsync by itself, unless the write bypassed its pages.
Answered write_bytes(FuseCall call, const char* bytes, size_t size, off_t offset,
                     fuse_file_info* file) {
  FileHandle& handle = call.handle(file);
  const bool drops_set_id =
      (call.argument<fuse_write_in>().write_flags & FUSE_WRITE_KILL_SUIDGID) != 0;
  const bool append = (file->flags & O_APPEND) != 0 && file->writepage == 0;
  MountCommon& common = call.system.common();
  WriteCall write{static_cast<uint64_t>(offset), common.session.notebook.share({bytes, size}),
                  append, (file->flags & O_DIRECT) == 0,
                  static_cast<uint32_t>(fuse_req_ctx(call.request)->pid)};
  write.of_mapping = file->writepage != 0;
  write.cause = call.id;
  const bool syncs = handle.bypasses_pages && (file->flags & O_DSYNC) != 0;
  if (drops_set_id && (handle.file().committed().mode & (S_ISUID | S_ISGID)) != 0) {
    DFS_AWAIT_OK(call.system.drop_set_id(call.who(), call.ino));
  }
  if (handle.bypasses_pages && handle.file().committed().has_xattrs) {
    DFS_AWAIT_OK(drop_capabilities(call));
  }
  DFS_AWAIT_OK(handle.write(std::move(write)));
  if (syncs) DFS_AWAIT_OK(handle.sync());
  co_return sent(fuse_reply_write(call.request, size));
}

Answered close_file(FuseCall call, fuse_file_info* file) {
  const auto pid = static_cast<uint32_t>(fuse_req_ctx(call.request)->pid);
  const Result<void> closed = DFS_AWAIT(call.handle(file).close(file->lock_owner, pid));
  co_return call.answer(closed);
}

Answered sync_file(FuseCall call, int, fuse_file_info* file) {
  FileHandle& handle = call.handle(file);
  const Result<void> synced = DFS_AWAIT(handle.sync());
  if (handle.file().committed().links == 0) DFS_AWAIT(call.system.expire_names_of(call.ino));
  co_return call.answer(synced);
}

void release_file(fuse_req_t request, fuse_ino_t node, fuse_file_info* file) {
  FuseCall(request, node).device.files.erase(file->fh);
  fuse_reply_err(request, 0);
}

// The kernel has no flag for the two calls below that says whether the caller may keep the bits.
Task<Result<void>> drop_set_id_unless_root(FuseCall call, Ino ino) {
  if (fuse_req_ctx(call.request)->uid == 0) co_return Result<void>();
  co_return DFS_AWAIT(call.system.drop_set_id(call.who(), ino));
}

// Each write makes a new object, so no space can be reserved. But a program learns before a long
// download that the file will not fit.
Task<Result<void>> check_fits(FuseCall call, uint64_t size, FileRange range) {
  constexpr uint64_t kCheckedFrom = 16 << 20;
  const uint64_t behind = range.end() - std::clamp(size, range.offset, range.end());
  if (behind < kCheckedFrom) co_return Result<void>();
  co_return DFS_AWAIT(call.system.check_room(call.who(), call.ino, behind));
}

Answered allocate(FuseCall call, int mode, off_t offset, off_t length, fuse_file_info* file) {
  constexpr int kZeroes = FALLOC_FL_PUNCH_HOLE | FALLOC_FL_ZERO_RANGE;
  if ((mode & ~(kZeroes | FALLOC_FL_KEEP_SIZE)) != 0) co_return posix_error(EOPNOTSUPP);
  FileHandle& handle = call.handle(file);
  const FileRange range = range_of(offset, static_cast<uint64_t>(length));
  if ((mode & FALLOC_FL_PUNCH_HOLE) == 0) {
    DFS_AWAIT_OK(check_fits(call, handle.file().attributes().size, range));
  }
  DFS_AWAIT_OK(drop_set_id_unless_root(call, call.ino));
  if ((mode & kZeroes) != 0) DFS_AWAIT_OK(handle.edit(Edit::punch, range, call.id));
  if ((mode & FALLOC_FL_KEEP_SIZE) == 0 && range.end() > handle.file().attributes().size) {
    DFS_AWAIT_OK(handle.edit(Edit::extend, range, call.id));
  }
  co_return call.answer({});
}

Answered copy_range(FuseCall call, off_t from, fuse_file_info* source_file, fuse_ino_t, off_t to,
                    fuse_file_info* target_file, size_t length, int) {
  FileHandle& source = call.handle(source_file);
  FileHandle& target = call.handle(target_file);
  constexpr uint64_t kAnswerMax = UINT32_MAX / kChunkBytes * kChunkBytes;  // it has 32 bits
  const FileRange range = range_of(to, std::min<uint64_t>(length, kAnswerMax));
  DFS_AWAIT_OK(drop_set_id_unless_root(call, target.file().ino()));
  DFS_AWAIT_VALUE(const uint64_t copied,
                  target.copy(source, static_cast<uint64_t>(from), range, call.id));
  co_return sent(fuse_reply_write(call.request, copied));
}

Answered seek(FuseCall call, off_t offset, int whence, fuse_file_info* file) {
  DFS_AWAIT_VALUE(const uint64_t found,
                  call.handle(file).seek(static_cast<uint64_t>(offset), whence == SEEK_DATA));
  co_return sent(fuse_reply_lseek(call.request, static_cast<off_t>(found)));
}

FileLock lock_of(const FuseCall& call) {
  const auto asked = call.argument<fuse_lk_in>();
  FileLock lock{.owner = asked.owner, .from = asked.lk.start, .pid = asked.lk.pid};
  if (asked.lk.type == F_RDLCK) lock.mode = FileLockMode::shared;
  if (asked.lk.type == F_WRLCK) lock.mode = FileLockMode::exclusive;
  if (asked.lk.end < INT64_MAX) lock.until = asked.lk.end + 1;
  lock.flock = (asked.lk_flags & FUSE_LK_FLOCK) != 0;
  return lock;
}

Answered test_lock(FuseCall call, fuse_file_info* file, struct flock*) {
  DFS_AWAIT_VALUE(const FileLock blocker, call.handle(file).test_lock(lock_of(call)));
  struct flock told {};
  told.l_type = blocker.mode == FileLockMode::shared ? F_RDLCK : F_WRLCK;
  if (blocker.mode == FileLockMode::none) told.l_type = F_UNLCK;
  told.l_start = static_cast<off_t>(blocker.from);
  told.l_len = blocker.until == UINT64_MAX ? 0 : static_cast<off_t>(blocker.until - blocker.from);
  told.l_pid = static_cast<pid_t>(blocker.pid);
  co_return sent(fuse_reply_lock(call.request, &told));
}

Answered set_lock(FuseCall call, fuse_file_info* file, struct flock*, int waits) {
  std::function<void(bool)> sleeps;
  if (waits != 0) sleeps = [call](bool now) { call.device.calls.set_sleeps(call.id, now); };
  const Result<void> locked = DFS_AWAIT(call.handle(file).set_lock(lock_of(call), sleeps));
  co_return call.answer(locked);
}

Answered set_flock(FuseCall call, fuse_file_info* file, int operation) {
  return set_lock(call, file, nullptr, (operation & LOCK_NB) == 0);
}

}  // namespace

OpenMode open_mode_of(int flags) {
  return {(flags & O_ACCMODE) != O_WRONLY, (flags & O_ACCMODE) != O_RDONLY,
          (flags & kOpenedByExec) != 0};
}

Result<void> FuseCall::answer_bytes(std::vector<Payload> pieces) const {
  if (pieces.size() > kPiecesMax) {
    std::string all;
    for (const Payload& piece : pieces) all += piece.view();
    pieces = {Payload::of(std::move(all))};
  }
  std::vector<iovec> parts;
  parts.reserve(pieces.size());
  for (const Payload& piece : pieces)
    parts.push_back({const_cast<uint8_t*>(piece.data()), piece.size()});
  return sent(fuse_reply_iov(request, parts.data(), static_cast<int>(parts.size())));
}

void add_content_calls(fuse_lowlevel_ops& operations) {
  DFS_FUSE_CALL(operations, open, open_file);
  DFS_FUSE_CALL(operations, create, create_file);
  DFS_FUSE_CALL(operations, read, read_bytes);
  DFS_FUSE_CALL(operations, write, write_bytes);
  DFS_FUSE_CALL(operations, flush, close_file);
  DFS_FUSE_CALL(operations, fsync, sync_file);
  DFS_FUSE_CALL(operations, fallocate, allocate);
  DFS_FUSE_CALL(operations, copy_file_range, copy_range);
  DFS_FUSE_CALL(operations, lseek, seek);
  DFS_FUSE_CALL(operations, getlk, test_lock);
  DFS_FUSE_CALL(operations, setlk, set_lock);
  DFS_FUSE_CALL(operations, flock, set_flock);
  operations.release = release_file;
}

}  // namespace dfs::mount
