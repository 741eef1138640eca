#include "actors/mount/file_system.h"

#include <sys/stat.h>

namespace dfs::mount {

namespace {

constexpr Duration kTick = std::chrono::milliseconds(250);
constexpr uint64_t kTicksPerTrim = 4;
constexpr Duration kRenewPeriod = std::chrono::seconds(1);
constexpr Duration kIdleRenewPeriod = std::chrono::milliseconds(2500);
// After a put, readers get their content from history, as of the last answer about the file. So
// that answer must stay younger than the history.
constexpr Duration kRefreshPeriod = std::chrono::minutes(10);
constexpr size_t kRefreshesMax = 32;
// df(1) and a listing of the mount point's parent wait no longer. They get the last answer then.
constexpr Duration kShortWait = std::chrono::seconds(1);

void apply_change(const ChangeInode& change, int64_t now_ms, InodeInfo& info) {
  constexpr int64_t kNsPerMs = 1'000'000;
  const auto time = [&](int64_t ns) { return ns == kTimeOfChange ? now_ms * kNsPerMs : ns; };
  const GivenAttributes& given = change.given;
  if (given.set_mode) info.mode = change.mode;
  if (given.set_owner) info.uid = given.uid;
  if (given.set_group) info.gid = given.gid;
  if (change.set_accessed) info.accessed_ns = time(change.accessed_ns);
  if (given.set_modified) {
    const int64_t ns = time(given.modified_ns);
    info.modified_ns = static_cast<uint32_t>((ns % kNsPerMs + kNsPerMs) % kNsPerMs);
    info.modified_ms = (ns - info.modified_ns) / kNsPerMs;
  }
  info.changed_ms = now_ms;
}

uint32_t without_set_id(uint32_t mode) {
  const uint32_t dropped = S_ISUID | ((mode & S_IXGRP) != 0 ? S_ISGID : 0);
  return mode & ~dropped;
}

}  // namespace

FileSystem::FileSystem(Client& client, Kernel& kernel, MountSettings settings)
    : common_(client, kernel, std::move(settings)) {
  Heads& heads = common_.heads;
  kernel_names_.keeps_directories = common_.settings.notify;
  common_.session.on_end = [this] { end_session(); };
  common_.session.on_outdated = [this] { forget_everything(); };
  heads.memory.name_of = [this](Ino ino) { return kernel_names_.name_of_inode(ino); };
  heads.add_permit = [this](Ino ino, Caller& as) {
    if (const FilePointer file = find_file(ino)) as = file->with_permit(std::move(as));
  };
  heads.leases.locks_of = [this](Ino ino) { return locks_.held_on(ino); };
  heads.is_open = [this](Ino ino) { return files_.contains(ino); };
  heads.on_lost = [this](Ino ino, bool spoils) { note_loss(ino, spoils); };
  heads.on_applied = [this](Ino ino, LogIndex index, uint32_t uid, const OpenPermit& permit) {
    if (const FilePointer file = find_file(ino)) file->note_applied(index, uid, permit);
  };
  common_.writes.commit_all = [this] {
    for (const auto& [ino, file] : files_) file->commits.start_commit();
  };
}

FileSystem::~FileSystem() {
  timers_.clear();
  renewals_.clear();
  common_.background.clear();
}

Task<Result<void>> FileSystem::start() {
  DFS_AWAIT_OK(common_.session.open());
  const OpenMountReply& opened = common_.session.opened();
  renewed_ = common_.bus.now();
  common_.attributes.keep_always(root());
  learn(opened.root, {opened.receipt.index, renewed_});
  if (opened.level >= kLeasesLevel) (void)DFS_AWAIT(renew_once());  // leases begin with it
  timers_.spawn(tick());
  renewals_.spawn(renew());
  (void)DFS_AWAIT(room({{opened.others != ForOthers::none}}, root()));
  co_return Result<void>();
}

Task<void> FileSystem::tick() {
  for (uint64_t ticks = 0;;) {
    DFS_AWAIT(sleep(common_.bus, kTick));
    locks_.tick();
    common_.heads.tick();
    long_caches_.tick();
    // The slow renewal does not name the files that are open now.
    if (idleness_.wakes(common_.bus.now(), common_.session.requests(), !files_.empty())) {
      renewals_.clear();
      renewals_.spawn(renew());
    }
    if (++ticks % kTicksPerTrim == 0) {
      common_.session.note();
      common_.session.notebook.trim();
    }
    StuckWrites stuck;
    for (auto at = files_.begin(); at != files_.end();) {
      const FilePointer file = at->second;
      file->commits.tick();
      file->check_stuck(!is_away(), stuck);
      retire_if_unused(file);
      at = files_.upper_bound(file->ino());
    }
    if (std::exchange(common_.writes.stuck, stuck) != stuck) common_.writes.freed.notify();
  }
}

Task<void> FileSystem::renew() {
  for (Duration pause = common_.heads.leases.waits_for_news() ? Duration::zero() : kTick;;) {
    DFS_AWAIT(sleep(common_.bus, pause));
    const Result<Duration> next = DFS_AWAIT(renew_once());
    pause = next ? *next : kTick;
  }
}

// Returns the pause before the next renewal. With more open files than a message holds, each
// renewal asks about the next ones.
Task<Result<Duration>> FileSystem::renew_once() {
  RenewMount request;
  auto at = files_.lower_bound(next_renewed_);
  for (; at != files_.end() && request.open.size() < kBatchMax; ++at) {
    if (at->second->handles > 0)
      request.open.push_back({at->first, at->second->committed().version});
  }
  next_renewed_ = at == files_.end() ? 0 : at->first;
  room_.prepare(request);
  const bool is_idle = idleness_.begin_renewal(common_.bus.now());
  DFS_AWAIT_VALUE(const RenewMountReply reply,
                  common_.heads.renew(request, 5 * kRenewPeriod, is_idle));
  const Duration lease = std::chrono::milliseconds(reply.lease_ms);
  idleness_.renewed(lease);
  room_.hear(request, reply);
  renewed_ = common_.bus.now();
  for (const Ino ino : reply.unnamed) common_.background.spawn(refresh(find_file(ino), true));
  for (const Ino ino : reply.changed) common_.background.spawn(refresh(find_file(ino), false));
  for (const OpenVersion& open : request.open) {
    const FilePointer file = find_file(open.ino);
    const bool due = file && renewed_ - file->refreshed >= kRefreshPeriod;
    if (due && refreshing_.size() < kRefreshesMax) common_.background.spawn(refresh(file, false));
  }
  if (common_.heads.leases.waits_for_news()) co_return Duration::zero();
  co_return std::min(is_idle ? kIdleRenewPeriod : kRenewPeriod, lease / 4);
}

// If this fails, the next call on the file reports why.
Task<void> FileSystem::refresh(FilePointer file, bool unnamed) {
  if (file == nullptr || !refreshing_.insert(file->ino()).second) co_return;
  if (unnamed) (void)DFS_AWAIT(file->keep());
  const Instant asked = file->refreshed = common_.bus.now();
  const Result<StatReply> reply = DFS_AWAIT(common_.heads.ask(LookUp{{file->ino()}, file->reader}));
  if (reply) file->learn(reply->info, {reply->freshness.applied, asked});
  refreshing_.erase(file->ino());
}

bool FileSystem::is_away() const {
  if (!common_.session.standing()) return true;
  const Duration period = idleness_.delays_answer() ? kIdleRenewPeriod : kRenewPeriod;
  return common_.bus.now() - renewed_ > period + 2 * kShortWait;
}

InodeView FileSystem::view_of(KnownInode& known) {
  const Duration left = known.as_of.asked + common_.settings.attributes_last - common_.bus.now();
  const Duration lasts = std::max(left, Duration::zero());
  if (const FilePointer file = find_file(known.info.ino)) {
    return {file->attributes(), file->pages.node(), lasts};
  }
  return {known.info, known.kept.node != 0 ? known.kept.node : known.info.ino, lasts};
}

InodeView FileSystem::learn(const InodeInfo& info, AsOf as_of) {
  if (const FilePointer file = find_file(info.ino)) file->learn(info, as_of);
  return view_of(common_.attributes.learn(info, as_of));
}

InodeView FileSystem::learn(const InodesChanged& changed, Instant asked) {
  InodeView first;
  for (auto info = changed.inodes.rbegin(); info != changed.inodes.rend(); ++info) {
    InodeInfo now = *info;
    if (info->links == 0 && info->changed_ms == 0) {  // it is gone, and programs may still fstat it
      const FilePointer file = find_file(info->ino);
      const KnownInode* const known = common_.attributes.find(info->ino);
      if (file == nullptr && known == nullptr) continue;
      now = file ? file->committed() : known->info;
      now.links = 0;
      if (file == nullptr && kernel_names_.has(now.ino)) kernel_names_.note_removed(now);
    }
    first = learn(now, {changed.receipt.index, asked});
  }
  return first;
}

Task<Result<InodeView>> FileSystem::attributes(Who who, Node node) {
  const Ino ino = ino_in(node);
  if (long_caches_.is_overdue(ino) && kernel_names_.is_cached(ino)) {
    const Result<void> checked = DFS_AWAIT(check_access(who, ino, 0));
    if (!checked && errno_of(checked.error()) == ESTALE && !is_stale(checked.error())) {
      co_return checked.error();
    }
  }
  Result<InodeView> view = DFS_AWAIT(present_attributes(who, ino));
  // The kernel repeats the call only once. So this ESTALE must end the other outdated names too.
  if (!view && is_stale(view.error()) && kernel_names_.is_cached(ino)) {
    (void)DFS_AWAIT(ask_by_path(who, {ino}, LookUp{{ino}, who.as}));
  }
  if (!view) co_return view;
  if (may_last_long(*view) && long_caches_.is_lent(view->info)) view->lasts = LongCaches::kLasts;
  note_size(*view);
  const FilePointer file = find_file(ino);
  if (const auto old = file ? file->earlier_at(node) : nullptr) {
    view->info = old->replaced->info();
    if (old->is_ended_for_watchers) {
      view->info.links = 0;
      co_return view;
    }
  } else if (file && file->pages.drops() && common_.settings.is_exact()) {
    // A read may wait for this answer. But the kernel ignores an answer that races with a drop.
    DFS_AWAIT(common_.wait_at_most(kShortWait, file->pages.settle()));
  }
  // The kernel refuses link(2) of an inode without names, and sends no request. So it learns of
  // that only when no call can have followed a cached name.
  if (view->info.links == 0 && view->info.type == FileType::file && kernel_names_.is_cached(ino)) {
    DFS_AWAIT(checks_.expire_names_of(ino));
    view->info.links = 1;
    view->lasts = {};
  }
  co_return view;
}

// The kernel passes an answer that races with a drop on to the program, but keeps its own size.
// That also lets ls(1) get past a file with a stuck read.
Task<Result<InodeView>> FileSystem::settled_attributes(Who who, Node node, bool for_read) {
  DFS_AWAIT_VALUE(InodeView view, attributes(std::move(who), node));
  const FilePointer file = find_file(ino_in(node));
  if (!file || file->pages.node() != node) co_return view;
  KernelPages& pages = file->pages;
  if (pages.lacks_size()) {
    DFS_AWAIT(pages.settle(for_read || pages.mappable > 0));
    view.lasts = {};
  }
  if (!for_read && pages.has_stuck_read() && pages.drops()) common_.kernel.drop_attributes(node);
  co_return view;
}

Task<Result<InodeView>> FileSystem::present_attributes(Who who, Ino ino) {
  if (KnownInode* const known = common_.attributes.find(ino)) {
    const InodeView view = view_of(*known);
    const bool final = view.info.links == 0 || (ino == root() && is_away());
    if (view.lasts > Duration::zero() || final) co_return view;
  }
  const Instant asked = common_.bus.now();
  const LookUp request{{ino}, who.as};
  // An exact mount waits longer than for the lease of a silent mount.
  const Duration for_root = common_.settings.is_exact() ? 6 * kShortWait : kShortWait;
  const Result<StatReply> reply = DFS_AWAIT(
      ino == root() ? common_.heads.ask_briefly(request, for_root) : ask_about(ino, request));
  if (reply) co_return learn(reply->info, as_of(reply->freshness, asked));
  if (ino == root()) co_return view_of(*common_.attributes.find(ino));  // umount(8) needs it too
  listings_.forget();
  // Another machine has removed it. A program that holds it without a name still gets attributes.
  KnownInode* const known = common_.attributes.find(ino);
  const bool held = known != nullptr && !find_file(ino) && !kernel_names_.is_cached(ino);
  if (!is_stale(reply.error()) || !held) co_return reply.error();
  known->info.links = 0;
  co_return view_of(*known);
}

// A program that only wants to unmount may first call stat(2) on a directory.
std::optional<InodeView> FileSystem::last_attributes(Ino directory) {
  if (!is_away() || common_.settings.is_exact()) return std::nullopt;
  KnownInode* const known = common_.attributes.find(directory);
  if (known == nullptr || known->info.type != FileType::directory) return std::nullopt;
  return view_of(*known);
}

// The attributes of a file that programs write are not final.
bool FileSystem::may_last_long(const InodeView& view) const {
  const FilePointer file = find_file(view.info.ino);
  return view.node == view.info.ino && (!file || (file->writers == 0 && file->commits.empty()));
}

// The kernel may ignore an answer that races with another. So the smallest size counts.
void FileSystem::note_size(const InodeView& view) {
  if (KnownInode* const known = common_.attributes.find(view.info.ino)) {
    known->kept.size = std::min(known->kept.size.value_or(UINT64_MAX), view.info.size);
  }
}

// The mount sees no open of a special file. Nor does it see O_PATH, which is enough for fchdir(2).
Subjects FileSystem::path_or_descriptor(Ino ino, bool is_change) {
  const KnownInode* const known = common_.attributes.find(ino);
  const FilePointer file = find_file(ino);
  const auto is = [&](FileType type) { return known != nullptr && known->info.type == type; };
  const bool is_closed = is(FileType::file) ? !file || file->handles == 0
                                            : is(FileType::directory) && is_change &&
                                                  !common_.open_directories.contains(ino);
  return {.inode = ino, .maybe_by_descriptor = true, .likely_open = !is_closed};
}

Task<Result<void>> FileSystem::check_access(Who who, Ino ino, uint32_t rights) {
  const Instant asked = common_.bus.now();
  DFS_AWAIT_VALUE(const StatReply reply, ask_by_path(who, path_or_descriptor(ino, false),
                                                     LookUp{{ino}, who.as, rights}, ino));
  learn(reply.info, as_of(reply.freshness, asked));
  // Not even an administrator executes a file that has no such bit.
  const bool executes = (rights & S_IXOTH) != 0 && reply.info.type != FileType::directory;
  co_return executes && (reply.info.mode & 0111) == 0 ? posix_error(EACCES) : Result<void>();
}

Task<Result<RoomReply>> FileSystem::room(Who who, Ino ino) {
  if (is_away()) co_return room_.last();
  co_return DFS_AWAIT(room_.of(std::move(who), ino, kShortWait));
}

// Without an answer, the writes themselves will tell.
Task<Result<void>> FileSystem::check_room(Who who, Ino ino, uint64_t bytes) {
  const Result<RoomReply> room =
      DFS_AWAIT(common_.session.ask(GetRoom{ino, std::move(who.as)}, kShortWait));
  const bool lacks_room = room && room->bytes > 0 && room->bytes_free < bytes;
  co_return lacks_room ? posix_error(ENOSPC) : Result<void>();
}

// tar(1) and cp(1) set the attributes of a new file before they close it. These then travel with
// its commit.
std::optional<InodeView> FileSystem::hold_back(const Who& who, ChangeInode request) {
  const FilePointer file = find_file(request.at.in);
  if (!file || common_.settings.is_exact() || !file->commits.may_hold_back(who.as) ||
      (request.given.set_modified && file->pages.mappable > 0)) {
    return std::nullopt;
  }
  request.as.cached = checks_.way_of(who.pid, {file->ino()});
  claims_.add_to(request);
  const std::optional<InodeInfo> after = common_.heads.foresee(request, file->attributes());
  if (!after) return std::nullopt;
  common_.heads.once.applied(who.call);
  file->commits.hold_back(std::move(request), *after);
  return InodeView{file->attributes(), file->pages.node()};
}

// Earlier writes come first: their commit would set the modification time again.
Task<Result<InodeView>> FileSystem::change(Who who, ChangeInode request) {
  const Ino ino = request.at.in;
  if (common_.heads.once.was_applied(who.call)) co_return DFS_AWAIT(present_attributes(who, ino));
  request.as.origin = common_.session.origin();
  DFS_AWAIT_OK(check_present_group(who, request));
  if (std::optional<InodeView> view = hold_back(who, request)) co_return std::move(*view);
  if (const FilePointer file = find_file(ino)) {
    DFS_AWAIT(request.given.set_modified ? file->commit_all() : file->commits.flush());
  }
  const Instant asked = common_.bus.now();
  const Result<InodesChanged> reply =
      DFS_AWAIT(ask_by_path(who, path_or_descriptor(ino), request, ino));
  if (reply) co_return learn(*reply, asked);
  // The heads keep no removed directory or link. Only this machine can still see it.
  KnownInode* const known = common_.attributes.find(ino);
  const bool removed = known != nullptr && known->info.links == 0 && !find_file(ino);
  if (!is_stale(reply.error()) || !removed) co_return reply.error();
  apply_change(request, common_.bus.wall_ms(), known->info);
  kernel_names_.note_removed(known->info);
  co_return view_of(*known);
}

Task<Result<void>> FileSystem::drop_set_id(Who who, Ino ino, CallStep step) {
  who.call = cause_of(who.call, step);
  DFS_AWAIT_VALUE(const InodeView view, present_attributes(who, ino));
  const uint32_t mode = view.info.mode;
  if (without_set_id(mode) == mode) co_return Result<void>();
  ChangeInode request{{ino}, who.as, {.set_mode = true}, without_set_id(mode)};
  claims_.add(request.as, {Deed::set_mode, ino, request.mode});
  DFS_AWAIT_OK(change(who, request));
  common_.kernel.drop_attributes(view.node);
  co_return Result<void>();
}

Task<Result<void>> FileSystem::prepare_empty_change(Who who, Ino ino) {
  DFS_AWAIT_VALUE(const InodeView view, present_attributes(who, ino));
  const InodeInfo& info = view.info;
  if (info.type == FileType::directory || without_set_id(info.mode) == info.mode) {
    co_return Result<void>();
  }
  const SystemCall call = DFS_AWAIT(common_.kernel.call_of(who.pid));
  const bool is_stranger = who.as.named && who.as.uid != 0 && who.as.uid != info.uid;
  // Besides chown(2), only a write causes such a change. In doubt the bits go.
  const FilePointer file = find_file(ino);
  const bool is_chown = call == SystemCall::unknown
                            ? !is_stranger || !file || file->writers == 0
                            : call == SystemCall::chown || call == SystemCall::fchown;
  if (!is_chown) co_return Result<void>();
  if (is_stranger) co_return posix_error(EPERM);
  co_return DFS_AWAIT(drop_set_id(who, ino));
}

}  // namespace dfs::mount
