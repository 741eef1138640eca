#include "actors/mount/file_locks.h"

#include <algorithm>

#include "broker/backoff.h"

namespace dfs::mount {

namespace {

// Between two questions whether another machine has released its lock.
constexpr Backoff kLockPolls(std::chrono::milliseconds(1), std::chrono::milliseconds(100));

// A lock is marked as closing for so long, and another program waits at most so long for that.
constexpr Duration kMarkLasts = std::chrono::milliseconds(400);
constexpr Duration kMarkWait = std::chrono::seconds(1);

bool is_lock(const FileLock& lock) {
  return lock.mode != FileLockMode::none;
}

bool ends_exclusive(const std::vector<FileLock>& held, const FileLock& lock) {
  return lock.mode != FileLockMode::exclusive && std::ranges::any_of(held, [&](const auto& each) {
           return each.same_owner(lock) && each.mode == FileLockMode::exclusive &&
                  each.from < lock.until && lock.from < each.until;
         });
}

bool changes_mark(const std::vector<FileLock>& held, const FileLock& lock) {
  return std::ranges::any_of(held, [&](const FileLock& each) {
    return each.same_owner(lock) && each.closing != lock.closing;
  });
}

}  // namespace

const FileLock* FileLocks::local_blocker(Ino ino, FileLock lock) const {
  const auto locked = files_.find(ino);
  if (locked == files_.end()) return nullptr;
  lock.mount = common_.session.id();
  for (const FileLock& held : locked->second.held) {
    if (held.conflicts(lock)) return &held;
  }
  return nullptr;
}

std::shared_ptr<FileLocks::LockCall> FileLocks::enqueue(const FilePointer& file, LockCall wanted) {
  LockedFile& locked = files_[file->ino()];
  locked.file = file;
  file->has_locks = true;
  auto call = std::make_shared<LockCall>(std::move(wanted));
  call->note =
      common_.session.notebook.write(LockCallNote{file->ino(), call->as, call->lock, call->marks});
  locked.calls.push_back(call);
  if (locked.calls.size() == 1) common_.background.spawn(serve(locked));
  return call;
}

void FileLocks::note(LockedFile& locked) {
  Notebook& notebook = common_.session.notebook;
  if (notebook.is_open()) locked.note = notebook.write(LocksNote{locked.file->ino(), locked.held});
}

void FileLocks::inherit(const std::map<Ino, FilePointer>& files) {
  Notebook& notebook = common_.session.notebook;
  for (auto& noted : notebook.inherit<LocksNote>()) {
    LockedFile& locked = files_[noted.value.ino];
    locked.held = std::move(noted.value.held);
    locked.marked = common_.bus.now();
    locked.note = std::move(noted.note);
  }
  for (auto& noted : notebook.inherit<LockCallNote>()) {
    const LockCallNote& was = noted.value;
    files_[was.ino].calls.push_back(std::make_shared<LockCall>(
        LockCall{was.as, was.lock, was.marks, {}, std::move(noted.note)}));
  }
  for (auto& [ino, locked] : files_) {
    locked.file = files.at(ino);
    locked.file->has_locks = true;
  }
}

void FileLocks::start_inherited() {
  for (auto at = files_.begin(); at != files_.end();) {
    const Ino ino = at->first;
    LockedFile& locked = at->second;
    if (!locked.calls.empty() && !locked.is_served) common_.background.spawn(serve(locked));
    at = files_.upper_bound(ino);
  }
}

// One call after the other, each to its end: a release must not overtake what it releases.
Task<void> FileLocks::serve(LockedFile& locked) {
  locked.is_served = true;
  for (bool more = true; more;) {
    const std::shared_ptr<LockCall> call = locked.calls.front();
    Result<FileLock> blocker = DFS_AWAIT(send(locked, *call));
    call->blocker.emplace(std::move(blocker));
    locked.calls.pop_front();
    call->note = {};
    note(locked);
    more = locked.is_served = !locked.calls.empty();
    locked.file->has_locks = more || !locked.held.empty();
    if (!locked.file->has_locks) files_.erase(locked.file->ino());
    changed_.notify();
  }
}

Task<Result<FileLock>> FileLocks::send(LockedFile& locked, LockCall& call) {
  MountedFile& file = *locked.file;
  MountSession& session = common_.session;
  if (const FileLock* blocker = local_blocker(file.ino(), call.lock)) co_return *blocker;
  const uint64_t losses = file.lock_losses;
  call.lock.mount = session.id();
  if (call.marks && !changes_mark(locked.held, call.lock)) co_return FileLock();
  if (!call.marks) {
    DFS_AWAIT(ends_exclusive(locked.held, call.lock) ? file.commit_all() : file.commits.flush());
  }
  HeldLeases& leases = common_.heads.leases;
  bool is_current = false;  // the last answer has told the file
  bool may_claim = true;
  for (bool kept = false; file.lock_losses == losses;) {
    DFS_AWAIT(leases.settle_locks(file.ino()));
    if (file.lock_losses != losses) break;
    call.lock.mount = session.id();
    if (has_lease(file.ino())) {
      DFS_AWAIT_VALUE(const bool granted, grant(locked, call, std::exchange(is_current, false)));
      if (granted) co_return FileLock();
      continue;
    }
    const Instant asked = common_.bus.now();
    const bool claims = may_claim && locked.held.empty() && leases.best_kind() != LeaseKind::none;
    const SetFileLock request{file.ino(), file.with_permit(call.as), call.lock, call.marks, claims};
    locked.asks = true;
    const auto reply = DFS_AWAIT(common_.heads.ask_until_answered(request));
    locked.asks = false;
    if (reply.code() == Code::fenced || !session.lives(call.lock.mount)) {
      DFS_AWAIT_OK(session.replace(call.lock.mount));
    } else if (reply && reply->lease.kind == LeaseKind::locks) {
      file.learn(reply->info, {reply->receipt.index, asked});
      leases.add({reply->lease}, leases.holder());
      is_current = has_lease(file.ino());
      may_claim = false;
    } else if (reply) {
      if (is_lock(call.lock)) file.learn(reply->info, {reply->receipt.index, asked});
      if (!is_lock(reply->blocker)) (call.marks ? mark_locks : apply_lock)(locked.held, call.lock);
      co_return reply->blocker;
    } else if (is_stale(reply.error()) && !std::exchange(kept, true)) {
      DFS_AWAIT_OK(file.keep());
    } else {
      co_return reply.error();
    }
  }
  co_return posix_error(EIO);
}

bool FileLocks::has_lease(Ino ino) const {
  return common_.heads.leases.usable(ino, LeaseKind::locks) != nullptr;
}

// False if the lease has ended meanwhile. Another machine may have written without a lock, so a new
// holder still learns the present version.
Task<Result<bool>> FileLocks::grant(LockedFile& locked, const LockCall& call, bool is_current) {
  MountedFile& file = *locked.file;
  if (is_lock(call.lock) && !is_current) {
    const Instant asked = common_.bus.now();
    DFS_AWAIT_VALUE(const StatReply now, file.ask(LookUp{{file.ino()}, file.with_permit(call.as)}));
    file.learn(now.info, {now.freshness.applied, asked});
    if (!has_lease(file.ino()) || !common_.session.lives(call.lock.mount)) co_return false;
  }
  std::vector<FileLock> held = locked.held;
  (call.marks ? mark_locks : apply_lock)(held, call.lock);
  if (held.size() > kFileLocksMax) co_return posix_error(ENOLCK);
  locked.held = std::move(held);
  co_return true;
}

std::optional<std::vector<FileLock>> FileLocks::held_on(Ino ino) const {
  const auto found = files_.find(ino);
  if (found == files_.end()) return std::vector<FileLock>();
  return found->second.asks ? std::nullopt : std::optional(found->second.held);
}

Task<Result<FileLock>> FileLocks::attempt(FilePointer file, Caller as, FileLock lock) {
  const std::shared_ptr<LockCall> call = enqueue(file, {std::move(as), lock});
  while (!call->blocker) DFS_AWAIT(changed_.wait());
  const Result<FileLock>& blocker = *call->blocker;
  if (blocker && !is_lock(*blocker) && is_lock(lock)) DFS_AWAIT(file->settle());
  co_return blocker;
}

Task<Result<FileLock>> FileLocks::find_blocker(FilePointer file, Caller as, FileLock lock) {
  DFS_AWAIT(drain(file->ino()));
  DFS_AWAIT(common_.heads.leases.settle_locks(file->ino()));
  lock.mount = common_.session.id();
  FileLockReply reply;
  if (!has_lease(file->ino())) {
    DFS_AWAIT_VALUE(reply, file->ask(TestFileLock{file->ino(), file->with_permit(as), lock}));
  }
  const FileLock* const own = local_blocker(file->ino(), lock);
  if (!is_lock(reply.blocker) && own != nullptr) reply.blocker = *own;
  if (reply.blocker.mount != lock.mount) reply.blocker.pid = 0;  // it means nothing here
  co_return reply.blocker;
}

Task<Result<FileLock>> FileLocks::test(FilePointer file, Caller as, FileLock lock) {
  const Instant end = common_.bus.now() + kMarkWait;
  for (Backoff backoff = kLockPolls;;) {
    DFS_AWAIT_VALUE(const FileLock blocker, find_blocker(file, as, lock));
    if (!blocker.closing || common_.bus.now() >= end) co_return blocker;
    DFS_AWAIT(sleep(common_.bus, backoff.next()));
  }
}

Task<Result<void>> FileLocks::set(FilePointer file, Caller as, FileLock lock) {
  if (!is_lock(lock) && !has_work(file->ino())) co_return Result<void>();
  DFS_AWAIT_VALUE(FileLock blocker, attempt(file, as, lock));
  if (blocker.closing) {
    DFS_AWAIT_OK(test(file, as, lock));
    DFS_AWAIT_VALUE(blocker, attempt(file, as, lock));
  }
  co_return is_lock(blocker) ? posix_error(EAGAIN) : Result<void>();
}

// Each mount has a byte of its own, far behind any that programs lock. It takes that byte first,
// and then looks at the others. So of two mounts at the same time, at least one gives way.
Task<Result<void>> FileLocks::keep_others_away(FilePointer file, Caller as, uint64_t owner) {
  constexpr uint64_t kFirstByte = uint64_t{1} << 62;
  const uint64_t byte = kFirstByte + 1 + common_.session.id();
  FileLock own{.owner = owner, .mode = FileLockMode::shared, .from = byte, .until = byte + 1};
  DFS_AWAIT_OK(set(file, as, own));
  FileLock before{.owner = owner, .mode = FileLockMode::exclusive, .from = kFirstByte};
  FileLock behind = before;
  before.until = own.from;
  behind.from = own.until;
  Result<FileLock> blocker = DFS_AWAIT(test(file, as, before));
  if (blocker && !is_lock(*blocker)) blocker = DFS_AWAIT(test(file, as, behind));
  if (blocker && !is_lock(*blocker)) co_return Result<void>();
  own.mode = FileLockMode::none;
  DFS_AWAIT_OK(set(file, as, own));
  co_return blocker ? posix_error(EAGAIN) : blocker.error();
}

// Only among the programs of this mount.
bool FileLocks::closes_cycle(Ino ino, const FileLock& wanted) const {
  const FileLock* blocker = local_blocker(ino, wanted);
  for (size_t steps = 0; blocker != nullptr && steps <= sleepers_.size(); ++steps) {
    if (blocker->owner == wanted.owner) return true;
    const auto next = std::find_if(sleepers_.begin(), sleepers_.end(), [&](const auto& sleeper) {
      return !sleeper.wanted.flock && sleeper.wanted.owner == blocker->owner;
    });
    blocker = next == sleepers_.end() ? nullptr : local_blocker(next->ino, next->wanted);
  }
  return false;
}

Task<Result<void>> FileLocks::wait(FilePointer file, Caller as, FileLock lock,
                                   std::function<void(bool)> sleeps) {
  struct Listed {
    std::list<LockSleeper>& all;
    std::list<LockSleeper>::iterator own;
    ~Listed() { all.erase(own); }
  };
  const Ino ino = file->ino();
  for (Backoff backoff = kLockPolls;;) {
    DFS_AWAIT_VALUE(FileLock blocker, attempt(file, as, lock));
    if (!is_lock(blocker)) co_return Result<void>();
    if (!lock.flock && closes_cycle(ino, lock)) co_return posix_error(EDEADLK);
    if (lock.flock) release(file, lock.owner, true);  // flock(2) converts in two steps
    const Listed listed{sleepers_, sleepers_.insert(sleepers_.end(), {ino, lock})};
    sleeps(true);
    while (is_lock(blocker) && blocker.mount != common_.session.id()) {
      DFS_AWAIT(sleep(common_.bus, backoff.next_with_jitter(common_.bus.random())));
      DFS_AWAIT_VALUE(blocker, find_blocker(file, as, lock));
    }
    while (local_blocker(ino, lock) != nullptr) DFS_AWAIT(changed_.wait());
    sleeps(false);
  }
}

bool FileLocks::may_hold(Ino ino, uint64_t owner, bool flock) const {
  const auto found = files_.find(ino);
  if (found == files_.end()) return false;
  const auto its = [&](const FileLock& lock) { return lock.owner == owner && lock.flock == flock; };
  return std::ranges::any_of(found->second.held, its) ||
         std::ranges::any_of(found->second.calls,
                             [&](const auto& call) { return its(call->lock); });
}

void FileLocks::release(const FilePointer& file, uint64_t owner, bool flock) {
  if (may_hold(file->ino(), owner, flock)) enqueue(file, {{}, {.owner = owner, .flock = flock}});
}

void FileLocks::mark_closing(const FilePointer& file, uint64_t owner, bool flock) {
  if (!may_hold(file->ino(), owner, flock)) return;
  files_.at(file->ino()).marked = common_.bus.now();
  enqueue(file, {{}, {.owner = owner, .flock = flock, .closing = true}, true});
}

void FileLocks::tick() {
  std::vector<std::pair<FilePointer, FileLock>> staying;
  for (auto& [ino, locked] : files_) {
    if (!locked.marked) continue;
    if (!locked.calls.empty() && locked.calls.back()->marks) locked.marked = common_.bus.now();
    if (!locked.calls.empty() || common_.bus.now() - *locked.marked < kMarkLasts) continue;
    locked.marked.reset();
    for (const FileLock& lock : locked.held) {
      if (!lock.closing) continue;
      staying.emplace_back(locked.file, FileLock{.owner = lock.owner, .flock = lock.flock});
    }
  }
  for (const auto& [file, lock] : staying) enqueue(file, {{}, lock, true});
}

Task<void> FileLocks::drain(Ino ino) {
  const auto found = files_.find(ino);
  if (found == files_.end() || found->second.calls.empty()) co_return;
  const std::shared_ptr<LockCall> last = found->second.calls.back();
  while (!last->blocker) DFS_AWAIT(changed_.wait());
}

void FileLocks::session_ended() {
  for (auto& [ino, locked] : files_) {
    if (locked.held.empty()) continue;
    locked.held.clear();
    note(locked);
    locked.file->has_locks = !locked.calls.empty();
    locked.file->lose_handles();
    common_.bus.log(Level::error, "locks were lost; open handles of the file fail", {{"ino", ino}});
  }
  std::erase_if(files_, [](const auto& each) { return each.second.calls.empty(); });
  changed_.notify();
}

}  // namespace dfs::mount
