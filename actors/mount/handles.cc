// Opening files, and the calls on an open file.
#include "actors/mount/file_system.h"

namespace dfs::mount {

namespace {

constexpr uint64_t kAheadBytesMax = 16 << 20;
constexpr uint64_t kStreamBytesMin = 256 * 1024;  // in a row; then the reader counts as sequential
constexpr uint64_t kReorderedBytes = 2 << 20;  // the kernel's reads ahead may overtake each other
constexpr size_t kOpeningAgainMax = 4096;

}  // namespace

FileSystem::FilePointer FileSystem::find_file(Ino ino) const {
  const auto found = files_.find(ino);
  return found == files_.end() ? nullptr : found->second;
}

// The cache must have the inode.
HandlePointer FileSystem::handle_of(Ino ino, Caller as, OpenMode mode) {
  FilePointer& file = files_[ino];
  const bool first = file == nullptr;
  if (first) file = std::make_shared<MountedFile>(common_, *common_.attributes.find(ino));
  if (first || mode.read) file->reader = as;
  return std::make_unique<FileHandle>(*this, file, std::move(as), mode);
}

void FileSystem::retire_if_unused(const FilePointer& file) {
  const Ino ino = file->ino();
  if (file->handles > 0 || file->commits.has_work() || file->drops_pages()) return;
  if (locks_.has_work(ino) || refreshing_.contains(ino)) return;
  if (KnownInode* const known = common_.attributes.find(ino)) {
    known->cached_version = file->pages_trusted ? file->committed().version : 0;
  }
  if (file->kept_by() != 0) common_.background.spawn(release_kept(file->kept_by(), ino));
  files_.erase(ino);
}

// It fails only if the session has ended, which releases the file too.
Task<void> FileSystem::release_kept(MountId mount, Ino ino) {
  (void)DFS_AWAIT(common_.session.ask_until_answered(ReleaseFile{mount, ino}));
}

// Each open asks the heads. So it sees all that any machine has closed before.
Task<Result<HandlePointer>> FileSystem::open_inode(Caller as, Ino ino, OpenMode mode,
                                                   bool checks_name) {
  const uint32_t rights = (mode.read ? 4 : 0) | (mode.write ? 2 : 0);
  const ReadSlices request{{ino}, as, {0, mode.read ? kSmallWriteBytesMax : 0}, rights};
  const Instant asked = common_.bus.now();
  HandlePointer handle;
  if (!checks_name && common_.attributes.find(ino) != nullptr) handle = handle_of(ino, as, mode);
  DFS_AWAIT_VALUE(SliceList list,
                  handle ? handle->file().ask(request) : common_.session.ask(request));
  const KnownInode* const known = common_.attributes.find(ino);
  const std::string_view name = std::string_view(list.path).substr(list.path.rfind('/') + 1);
  const bool renamed =
      known != nullptr && known->parent != 0 && !known->has_name(list.parent, name);
  const bool elsewhere =
      list.info.links == 1
          ? renamed
          : list.info.links == 0 ||
                (known != nullptr && known->info.changed_ms != list.info.changed_ms);
  if (checks_name && elsewhere) co_return posix_error(ESTALE);
  learn(list.info, {list.freshness.applied, asked});
  if (!handle) handle = handle_of(ino, as, mode);
  handle->file().slices.learn(0, std::move(list));
  DFS_AWAIT(handle->file().settle());
  if (!handle->file().pages_trusted) common_.kernel.drop_attributes(ino);
  co_return std::move(handle);
}

// The kernel tries twice. The second time its name is fresh, so the file counts as opened then.
Task<Result<HandlePointer>> FileSystem::open(Who who, Ino ino, OpenMode mode) {
  const bool first_try = opening_again_.erase(who.pid) == 0;
  Result<HandlePointer> handle = DFS_AWAIT(open_inode(who.as, ino, mode, first_try));
  if (!handle && first_try && errno_of(handle.error()) == ESTALE) {
    names_.forget();
    if (opening_again_.size() == kOpeningAgainMax) opening_again_.clear();
    opening_again_.insert(who.pid);
  }
  co_return std::move(handle);
}

Task<Result<HandlePointer>> FileSystem::create(MakeInode request, OpenMode mode) {
  request.unfinished = mode.write;
  DFS_AWAIT_VALUE(const InodeView made, make(request));
  HandlePointer handle = handle_of(made.info.ino, request.as, mode);
  handle->file().commits.amend(1);
  handle->file().slices.learn(0, {{.version = 1}, UINT64_MAX});
  co_return std::move(handle);
}

Task<Result<void>> FileSystem::truncate(Who who, Ino ino, uint64_t size) {
  DFS_AWAIT_VALUE(const HandlePointer handle, open_inode(who.as, ino, {false, true}, false));
  DFS_AWAIT_OK(handle->file().commits.edit({{}, who.as, Edit::resize, {{size, 0}}}));
  co_return Result<void>();
}

FileHandle::FileHandle(FileSystem& system, std::shared_ptr<MountedFile> file, Caller as,
                       OpenMode mode)
    : system_(system),
      file_(std::move(file)),
      as_(std::move(as)),
      mode_(mode),
      lock_losses_(file_->lock_losses),
      failures_told_(file_->commits.failures()) {
  ++file_->handles;
  // History gets a new version for each time that a closed file is opened and written.
  if (mode_.write && file_->writers++ == 0) file_->commits.amend(0);
}

FileHandle::~FileHandle() {
  for (const auto& [owner, flock] : lock_owners_) system_.locks_.release(file_, owner, flock);
  if (mode_.write && --file_->writers == 0) file_->commits.start_commit();
  --file_->handles;
  system_.retire_if_unused(file_);
}

// A call on the handle shows that the kernel has finished the open, and dropped older pages.
bool FileHandle::is_usable() {
  file_->pages_trusted = true;
  return lock_losses_ == file_->lock_losses;
}

Task<void> FileHandle::read_ahead(std::shared_ptr<MountedFile> file, std::shared_ptr<Stream> stream,
                                  uint64_t until) {
  stream->reading_ahead = true;
  const uint64_t from = stream->ahead;
  const uint64_t reached = DFS_AWAIT(file->slices.read_ahead({from, until - from}));
  if (stream->ahead == from) stream->ahead = reached;
  stream->reading_ahead = false;
}

Task<Result<std::vector<Payload>>> FileHandle::read(FileRange range) {
  if (!is_usable()) co_return posix_error(EIO);
  Stream& stream = *stream_;
  const uint64_t jump = std::max(range.offset, stream.next) - std::min(range.offset, stream.next);
  if (jump > std::min(kReorderedBytes, 2 * range.length)) stream.bytes = stream.ahead = 0;
  const bool in_order = stream.bytes >= kStreamBytesMin;
  stream.bytes += range.length;
  stream.next = range.end();
  stream.ahead = std::max(stream.ahead, range.offset);
  const uint64_t window = std::min(kAheadBytesMax, 2 * stream.bytes);
  const uint64_t until = std::min(file_->committed().size, range.end() + window);
  if (in_order && !stream.reading_ahead && stream.ahead < until) {
    system_.common_.background.spawn(read_ahead(file_, stream_, until));
  }
  co_return DFS_AWAIT(file_->read(range, in_order));
}

// After a loss, writes fail until fsync or close has reported it. So a full disk stops a copy
// early.
Task<Result<void>> FileHandle::write(WriteCall call) {
  if (!is_usable()) co_return posix_error(EIO);
  if (failures_told_ != file_->commits.failures()) co_return file_->commits.failure();
  co_return DFS_AWAIT(file_->commits.write(as_, std::move(call)));
}

Task<Result<void>> FileHandle::edit(Edit edit, FileRange range) {
  if (!is_usable()) co_return posix_error(EIO);
  DFS_AWAIT_OK(file_->commits.edit({{}, as_, edit, {range}}));
  co_return Result<void>();
}

Task<Result<uint64_t>> FileHandle::copy(FileHandle& source, uint64_t source_offset,
                                        FileRange range) {
  DFS_AWAIT(source.file_->commits.flush());
  if (!is_usable() || !source.is_usable()) co_return posix_error(EIO);
  CommitWrites request{{}, as_, Edit::copy, {range}};
  request.source = source.file_->ino();
  request.source_offset = source_offset;
  const Result<CommitWritesReply> reply = DFS_AWAIT(file_->commits.edit(request));
  if (reply) co_return reply->range.length;
  // With this error the kernel copies the bytes itself.
  const Error& error = reply.error();
  const bool by_bytes = error.has_reason("pool") || is_stale(error) || error.code == Code::denied;
  co_return by_bytes ? posix_error(EOPNOTSUPP) : error;
}

Result<void> FileHandle::take_failure() {
  const CommitQueue& commits = file_->commits;
  const bool told = std::exchange(failures_told_, commits.failures()) == commits.failures();
  return told ? Result<void>() : commits.failure();
}

Task<Result<void>> FileHandle::sync() {
  DFS_AWAIT(file_->commits.flush());
  co_return take_failure();
}

Task<Result<void>> FileHandle::close(uint64_t lock_owner) {
  file_->pages_trusted = true;
  lock_owners_.erase({lock_owner, false});
  system_.locks_.release(file_, lock_owner, false);
  if (mode_.write) DFS_AWAIT(file_->commits.flush(file_->writers == 1));
  DFS_AWAIT(system_.locks_.drain(file_->ino()));
  co_return mode_.write ? take_failure() : Result<void>();
}

Task<Result<FileLock>> FileHandle::test_lock(FileLock lock) {
  return system_.locks_.test(file_, as_, lock);
}

Task<Result<void>> FileHandle::set_lock(FileLock lock, std::function<void(bool)> sleeps) {
  if (!is_usable()) co_return posix_error(EIO);
  lock_owners_.emplace(lock.owner, lock.flock);
  FileLocks& locks = system_.locks_;
  co_return DFS_AWAIT(sleeps ? locks.wait(file_, as_, lock, sleeps) : locks.set(file_, as_, lock));
}

}  // namespace dfs::mount
