#include "actors/mount/file_handle.h"
#include "messages/reasons.h"

namespace dfs::mount {

FileHandle::FileHandle(MountCommon& common, FileLocks& locks, std::shared_ptr<MountedFile> file,
                       Caller as, OpenMode mode,
                       std::function<void(const std::shared_ptr<MountedFile>&)> closed)
    : common_(common),
      locks_(locks),
      file_(std::move(file)),
      generation_(file_->generation()),
      as_(std::move(as)),
      mode_(mode),
      closed_(std::move(closed)),
      lock_losses_(file_->lock_losses),
      failures_told_(file_->commits.failures()) {
  file_->opened_by(as_, mode_.read);
  if (mode_.write && file_->writers == 0) file_->commits.of_first_writer = common_.session.origin();
  count_in();
}

FileHandle::FileHandle(MountCommon& common, FileLocks& locks, std::shared_ptr<MountedFile> file,
                       Inherited<HandleNote> noted,
                       std::function<void(const std::shared_ptr<MountedFile>&)> closed)
    : bypasses_pages(noted.value.bypasses_pages),
      common_(common),
      locks_(locks),
      file_(std::move(file)),
      generation_(file_->generation_at(noted.value.node)),
      as_(noted.value.as),
      mode_{noted.value.reads, noted.value.writes},
      closed_(std::move(closed)),
      lock_losses_(noted.value.lock_losses),
      failures_told_(noted.value.failures_told),
      number_(noted.value.handle),
      note_(std::move(noted.note)) {
  count_in();
}

void FileHandle::count_in() {
  ++file_->handles;
  if (mode_.read) ++generation_->readers;
  if (mode_.read && mode_.write) ++file_->pages.mappable;
  // History gets a new version for each time that a closed file is opened and written.
  if (mode_.write && file_->writers++ == 0) file_->commits.amend(0);
}

FileHandle::~FileHandle() {
  if (has_created_) file_->commits.creator.reset();
  if (mode_.read) --generation_->readers;
  if (mode_.read && mode_.write) --file_->pages.mappable;
  for (const auto& [owner, note] : lock_owners_) locks_.release(file_, owner.first, owner.second);
  if (mode_.write && --file_->writers == 0) file_->commits.start_commit();
  --file_->handles;
  lock_owners_.clear();
  note_ = {};  // before that of the file
  closed_(file_);
}

void FileHandle::keep(uint64_t number) {
  number_ = number;
  note_ = common_.session.notebook.write(HandleNote{number, generation_->node, as_, mode_.read,
                                                    mode_.write, bypasses_pages, lock_losses_,
                                                    failures_told_});
}

void FileHandle::inherit(Inherited<LockOwnerNote> owner) {
  lock_owners_[{owner.value.owner, owner.value.flock}] = std::move(owner.note);
}

void FileHandle::note_creation() {
  has_created_ = mode_.write;
  if (has_created_) file_->commits.creator = as_;
}

// A call on the handle shows that the kernel has finished the open, and dropped older pages.
bool FileHandle::is_usable() {
  file_->pages.trusted = true;
  return lock_losses_ == file_->lock_losses;
}

bool FileHandle::follow_stream(const FileRange& range) {
  using Slices = std::shared_ptr<SliceReader>;
  const uint64_t size = (replaced() ? replaced()->info() : file_->committed()).size;
  Slices slices = replaced() ? Slices(generation_->replaced, &replaced()->slices)
                             : Slices(file_, &file_->slices);
  return stream_.follow(range, size, std::move(slices), common_.background);
}

// The read itself may bring the news of a put. Its bytes are of no use then.
Task<Result<std::vector<Payload>>> FileHandle::read(FileRange range) {
  if (!is_usable()) co_return posix_error(EIO);
  const bool in_order = follow_stream(range);
  if (!replaced()) {
    const KernelPages::Read turn(file_->pages, range);
    Result<std::vector<Payload>> pieces = DFS_AWAIT(file_->read(range, in_order));
    if (pieces && pieces->empty()) DFS_AWAIT(turn.follow_earlier_reads());
    if (!replaced()) co_return pieces;
  }
  co_return DFS_AWAIT(replaced()->read(range, in_order));
}

Task<Result<uint64_t>> FileHandle::seek(uint64_t offset, bool data) {
  if (!replaced()) {
    Result<uint64_t> found = DFS_AWAIT(file_->seek(offset, data));
    if (!replaced()) co_return found;
  }
  const uint64_t size = replaced()->info().size;
  if (offset >= size) co_return posix_error(ENXIO);
  co_return data ? offset : size;
}

// After a loss, changes fail until fsync or close has reported it. So a full disk stops a copy
// early, and no later write leaves a gap.
Result<void> FileHandle::check_change(bool shortens) {
  if (!is_usable()) return posix_error(EIO);
  if (replaced()) return posix_error(ESTALE);
  if (failures_told_ != file_->commits.failures() && !shortens) return file_->commits.failure();
  return {};
}

// The kernel updates only the node that the change came through.
void FileHandle::note_change() {
  if (generation_ != file_->generation()) file_->pages.drop(true);
}

// An append comes with the end that the kernel knows. That is the end of the file, unless another
// machine has written. A write that continues an uncommitted one at the end needs no look: the
// place of the first one decides what an append of another machine would overwrite.
bool FileHandle::may_have_flag(const WriteCall& call) const {
  if (has_used_flags_) return true;
  const uint64_t size = file_->attributes().size;
  const bool continues = size > file_->committed().size && file_->commits.appends() == call.append;
  if (call.append) return call.offset == size ? !continues : call.offset != displaced_end_;
  return call.offset >= size ? !continues : file_->has_other_writers;
}

// The kernel passes neither RWF_APPEND nor RWF_NOAPPEND on, so the mount looks at the system call.
// Writes wait for each other here, so they keep their order.
Task<bool> FileHandle::is_append(const WriteCall& call) {
  while (appends_in_doubt_ > 0) DFS_AWAIT(doubt_ended_.wait());
  bool appends = call.append;
  if (may_have_flag(call)) {
    const struct Doubt {
      size_t& count;
      ~Doubt() { --count; }
    } doubt{++appends_in_doubt_};
    const SystemCall behind = DFS_AWAIT(common_.kernel.write_of(call.pid, !call.cached));
    if (behind == SystemCall::write_append || behind == SystemCall::write_no_append) {
      has_used_flags_ = true;
      appends = behind == SystemCall::write_append;
    }
  }
  const bool is_displaced = appends && call.offset != file_->attributes().size;
  displaced_end_ = is_displaced ? std::optional(call.offset + call.bytes.size()) : std::nullopt;
  co_return appends;
}

// Where a write bypasses the pages, they go twice: a dirty page must not overwrite the new bytes,
// and a reader may fetch the old ones meanwhile. An append needs less, see hide_append().
Task<Result<void>> FileHandle::write(WriteCall call) {
  const FileRange range{call.offset, call.bytes.size()};
  const bool is_repeated = common_.heads.once.was_applied(call.cause);
  if (!call.of_mapping && !is_repeated) call.append = DFS_AWAIT(is_append(call));
  const bool drops_pages = bypasses_pages && !call.of_mapping &&
                           (is_repeated || !call.append || generation_ != file_->generation());
  if (drops_pages && !call.append) DFS_AWAIT(file_->pages.drop_bypassed(generation_->node, range));
  if (!is_repeated) DFS_AWAIT_OK(take(std::move(call)));
  if (drops_pages) DFS_AWAIT(file_->pages.drop_bypassed(generation_->node, range));
  co_return Result<void>();
}

Task<Result<void>> FileHandle::take(WriteCall call) {
  const bool append = call.append;
  std::optional<KernelPages::DirtyWrite> dirty;
  if (call.of_mapping) {
    dirty.emplace(file_->pages);
    call.bytes = file_->pages.stored_part(call.offset, call.bytes);
  } else {
    file_->pages.former_ends.forget({call.offset, call.bytes.size()});
  }
  const FileRange range{call.offset, call.bytes.size()};
  if (call.pid != 0) last_writer_ = call.pid;
  if (mode_.read) call.replaced = file_->committed().replaced;
  call.cached = call.cached && !bypasses_pages;
  const bool cached = call.cached;
  Result<void> taken = check_change();
  if (taken) taken = DFS_AWAIT(file_->commits.write(as_, std::move(call)));
  doubt_ended_.notify();
  if (!taken) co_return taken;
  note_change();
  if (append && generation_ == file_->generation()) {
    DFS_AWAIT(file_->pages.hide_append(range, cached, generation_->readers > 0));
  }
  co_return taken;
}

Task<Result<void>> FileHandle::edit(Edit edit, FileRange range, Cause call) {
  const Cause cause = cause_of(call, edit == Edit::extend ? CallStep::extension : CallStep::edit);
  if (common_.heads.once.was_applied(cause)) co_return Result<void>();
  const uint64_t size = file_->attributes().size;
  DFS_CO_CHECK(check_change(edit == Edit::resize && range.end() <= size));
  // A later open must set the time: `: > stamp` has to be newer than the files before it.
  const bool empties_own = has_created_ && edit == Edit::resize && range.end() == 0;
  if (empties_own && file_->commits.empty() && common_.heads.is_just_made(file_->ino(), as_)) {
    co_return Result<void>();
  }
  DFS_AWAIT_OK(file_->commits.edit({{}, as_, edit, {range}}, cause));
  if (edit == Edit::resize && range.end() != size) file_->pages.note_truncation();
  note_change();
  co_return Result<void>();
}

// After EOPNOTSUPP the kernel copies the bytes itself.
Task<Result<uint64_t>> FileHandle::copy(FileHandle& source, uint64_t source_offset, FileRange range,
                                        Cause call) {
  const Cause cause = cause_of(call, CallStep::edit);
  if (common_.heads.once.was_applied(cause)) co_return common_.heads.once.copied_by(cause);
  DFS_AWAIT(source.file_->commits.flush());
  if (!source.is_usable()) co_return posix_error(EIO);
  DFS_CO_CHECK(check_change());
  if (source.replaced()) co_return posix_error(EOPNOTSUPP);
  CommitWrites request{{}, as_, Edit::copy, {range}};
  request.source = source.file_->ino();
  request.source_offset = source_offset;
  request.source_replaced = source.file_->committed().replaced;
  const Result<CommitWritesReply> reply = DFS_AWAIT(file_->commits.edit(request, cause));
  if (reply) {
    note_change();
    co_return reply->range.length;
  }
  const Error& error = reply.error();
  const bool by_bytes = error.has_reason(reason::kPool) || error.has_reason(reason::kReplaced) ||
                        dfs::is_stale(error) || error.code == Code::denied;
  co_return by_bytes ? posix_error(EOPNOTSUPP) : error;
}

// The program that hears of a loss must not read the lost bytes from the kernel's pages.
Task<Result<void>> FileHandle::report_failure(bool ends) {
  CommitQueue& commits = file_->commits;
  if (failures_told_ == commits.failures()) co_return Result<void>();
  DFS_AWAIT(file_->settle());
  if (ends) {
    failures_told_ = commits.failures();
    keep(number_);
    (void)commits.take_unreported();
  }
  co_return commits.failure();
}

Task<Result<void>> FileHandle::sync() {
  DFS_AWAIT(file_->commits.flush());
  DFS_AWAIT_OK(report_failure(true));
  DFS_CO_CHECK(file_->commits.take_unreported());  // a loss from before this open
  DFS_CO_CHECK(common_.unreported.take_for_sync(file_->ino()));
  DFS_CO_CHECK(file_->commits.take_refused_attributes());
  DFS_AWAIT_OK(common_.heads.barrier());
  DFS_CO_CHECK(common_.heads.losses.state_at(file_->ino()));
  // A restore may have taken commits back. Or a queued change was lost, with a resume after that.
  co_return file_->lock_losses != lock_losses_ ? posix_error(EIO) : Result<void>();
}

// A child closes the descriptors that it inherited, and ignores the result. dup2(2) and the end of
// a program have no result. So only the close(2) of the writer counts as a report.
Task<Result<void>> FileHandle::close(uint64_t lock_owner, uint32_t pid) {
  file_->pages.trusted = true;
  lock_owners_.erase({lock_owner, false});
  locks_.release(file_, lock_owner, false);
  if (mode_.write) DFS_AWAIT(file_->commits.flush(file_->writers == 1));
  for (const auto& [owner, note] : lock_owners_) {
    locks_.mark_closing(file_, owner.first, owner.second);
  }
  DFS_AWAIT(locks_.drain(file_->ino()));
  if (!mode_.write) co_return Result<void>();
  if (failures_told_ == file_->commits.failures())
    co_return file_->commits.take_refused_attributes();
  const SystemCall call = DFS_AWAIT(common_.kernel.call_of(pid));
  co_return DFS_AWAIT(
      report_failure(call == SystemCall::close && last_writer_.value_or(pid) == pid));
}

Task<Result<FileLock>> FileHandle::test_lock(FileLock lock) {
  return locks_.test(file_, as_, lock);
}

Task<Result<void>> FileHandle::set_lock(FileLock lock, std::function<void(bool)> sleeps) {
  if (!is_usable()) co_return posix_error(EIO);
  Note& noted = lock_owners_[{lock.owner, lock.flock}];
  if (!noted)
    noted = common_.session.notebook.write(LockOwnerNote{number_, lock.owner, lock.flock});
  if (guards_shared_memory(lock)) DFS_AWAIT_OK(locks_.keep_others_away(file_, as_, lock.owner));
  co_return DFS_AWAIT(sleeps ? locks_.wait(file_, as_, lock, sleeps)
                             : locks_.set(file_, as_, lock));
}

// The processes of a database of SQLite in WAL mode share a mapping of DATABASE-shm. Two machines
// would each have their own, and lose rows. Each process holds this byte while it has the mapping.
bool FileHandle::guards_shared_memory(const FileLock& lock) const {
  constexpr uint64_t kSqliteUsersByte = 128;
  if (lock.flock || lock.mode == FileLockMode::none) return false;
  if (lock.from != kSqliteUsersByte || lock.until != kSqliteUsersByte + 1) return false;
  const std::optional<NameIn> name = common_.heads.memory.name_of(file_->ino());
  return name && name->name.ends_with("-shm");
}

}  // namespace dfs::mount
