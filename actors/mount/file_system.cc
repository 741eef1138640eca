#include "actors/mount/file_system.h"

#include <sys/stat.h>

namespace dfs::mount {

namespace {

constexpr Duration kTick = std::chrono::milliseconds(250);
constexpr Duration kRenewPeriod = std::chrono::seconds(1);
// df(1) and a listing of the mount point's parent wait no longer. They get the last answer then.
constexpr Duration kShortWait = std::chrono::seconds(1);

bool is_too_long(const At& at) {
  return at.path.size() > 1 + kNameBytesMax;
}

}  // namespace

FileSystem::FileSystem(Client& client, Kernel& kernel, MountSettings settings)
    : common_(client, kernel, std::move(settings)) {
  common_.session.on_end = [this] { locks_.session_ended(); };
  common_.writes.commit_all = [this] {
    for (const auto& [ino, file] : files_) file->commits.start_commit();
  };
}

FileSystem::~FileSystem() {
  timers_.clear();
  common_.background.clear();
}

Task<Result<void>> FileSystem::start() {
  DFS_AWAIT_OK(common_.session.open());
  const OpenMountReply& opened = common_.session.opened();
  renewed_ = common_.bus.now();
  common_.attributes.keep_always(root());
  learn(opened.root, {opened.receipt.index, renewed_});
  timers_.spawn(tick());
  timers_.spawn(renew());
  (void)DFS_AWAIT(room({{opened.others != ForOthers::none}}, root()));
  co_return Result<void>();
}

Task<Result<void>> FileSystem::stop() {
  const Instant end = common_.bus.now() + common_.settings.patience;
  common_.writes.commit_all();
  while (common_.writes.bytes > 0 && common_.bus.now() < end) {
    DFS_AWAIT(sleep(common_.bus, kTick / 10));
  }
  timers_.clear();
  const uint64_t left = common_.writes.bytes;
  // Without an answer the lease ends the session.
  (void)DFS_AWAIT(common_.session.ask(CloseMount{common_.session.id()}, kShortWait));
  if (left == 0) co_return Result<void>();
  co_return Error{Code::timeout, "the cluster does not answer; about " + std::to_string(left) +
                                     " bytes that no fsync or close had confirmed are lost"};
}

Task<void> FileSystem::tick() {
  while (true) {
    DFS_AWAIT(sleep(common_.bus, kTick));
    for (auto at = files_.begin(); at != files_.end();) {
      const FilePointer file = at->second;
      file->commits.tick();
      retire_if_unused(file);
      at = files_.upper_bound(file->ino());
    }
  }
}

// With more open files than a message holds, each renewal asks about the next ones.
Task<void> FileSystem::renew() {
  Duration pause = kTick;
  for (Ino next = 0;;) {
    DFS_AWAIT(sleep(common_.bus, pause));
    RenewMount request{common_.session.id()};
    auto at = files_.lower_bound(next);
    for (; at != files_.end() && request.open.size() < kBatchMax; ++at) {
      if (at->second->handles > 0)
        request.open.push_back({at->first, at->second->committed().version});
    }
    next = at == files_.end() ? 0 : at->first;
    const Result<RenewMountReply> reply = DFS_AWAIT(common_.session.ask(request, 5 * kRenewPeriod));
    if (reply.code() == Code::fenced) (void)DFS_AWAIT(common_.session.replace(request.mount));
    if (!reply) continue;
    renewed_ = common_.bus.now();
    pause = std::min<Duration>(kRenewPeriod, std::chrono::milliseconds(reply->lease_ms) / 4);
    for (const Ino ino : reply->unnamed) common_.background.spawn(refresh(find_file(ino), true));
    for (const Ino ino : reply->changed) common_.background.spawn(refresh(find_file(ino), false));
  }
}

// If this fails, the next call on the file reports why.
Task<void> FileSystem::refresh(FilePointer file, bool unnamed) {
  if (file == nullptr || !refreshing_.insert(file->ino()).second) co_return;
  if (unnamed) (void)DFS_AWAIT(file->keep());
  const Instant asked = common_.bus.now();
  const Result<StatReply> reply =
      DFS_AWAIT(common_.session.ask(LookUp{{file->ino()}, file->reader}));
  if (reply) file->learn(reply->info, {reply->freshness.applied, asked});
  refreshing_.erase(file->ino());
}

bool FileSystem::is_away() const {
  return common_.bus.now() - renewed_ > kRenewPeriod + 2 * kShortWait;
}

InodeView FileSystem::view_of(const KnownInode& known) {
  const FilePointer file = find_file(known.info.ino);
  const Duration left = known.as_of.asked + common_.settings.attributes_last - common_.bus.now();
  return {file ? file->attributes() : known.info, std::max(left, Duration::zero())};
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
    }
    first = learn(now, {changed.receipt.index, asked});
  }
  return first;
}

InodeView FileSystem::learn_name(Ino directory, std::string_view name, const InodeInfo& info,
                                 AsOf as_of) {
  InodeView view = learn(info, as_of);
  common_.attributes.find(info.ino)->set_name(directory, name);
  return view;
}

Task<Result<InodeView>> FileSystem::look_up(Who who, Ino directory, std::string name) {
  const At at{directory, "/" + name};
  if (is_too_long(at)) co_return posix_error(ENAMETOOLONG);
  const std::optional<KnownInode> listed = DFS_AWAIT(names_.find(who.as, directory, name));
  if (listed) co_return learn_name(directory, name, listed->info, listed->as_of);
  const Instant asked = common_.bus.now();
  const Result<StatReply> reply = DFS_AWAIT(common_.session.ask(LookUp{at, who.as}));
  if (reply) co_return learn_name(directory, name, reply->info, {reply->freshness.applied, asked});
  opening_again_.erase(who.pid);
  if (is_stale(reply.error())) names_.forget();
  co_return reply.error();
}

Task<Result<InodeView>> FileSystem::attributes(Who who, Ino ino) {
  if (const KnownInode* const known = common_.attributes.find(ino)) {
    const InodeView view = view_of(*known);
    const bool final = view.info.links == 0 || (ino == root() && is_away());
    if (view.lasts > Duration::zero() || final) co_return view;
  }
  const Instant asked = common_.bus.now();
  const LookUp request{{ino}, who.as};
  const Result<StatReply> reply =
      DFS_AWAIT(ino == root() ? common_.session.ask(request, kShortWait) : ask_about(ino, request));
  if (reply) co_return learn(reply->info, {reply->freshness.applied, asked});
  if (ino == root()) co_return view_of(*common_.attributes.find(ino));  // umount(8) needs it too
  names_.forget();
  co_return reply.error();
}

Task<Result<void>> FileSystem::check_access(Who who, Ino ino, uint32_t rights) {
  const Instant asked = common_.bus.now();
  DFS_AWAIT_VALUE(const StatReply reply, ask_about(ino, LookUp{{ino}, who.as, rights}));
  learn(reply.info, {reply.freshness.applied, asked});
  // Not even an administrator executes a file that has no such bit.
  const bool executes = (rights & S_IXOTH) != 0 && reply.info.type != FileType::directory;
  co_return executes && (reply.info.mode & 0111) == 0 ? posix_error(EACCES) : Result<void>();
}

Task<Result<RoomReply>> FileSystem::room(Who who, Ino ino) {
  if (is_away()) co_return last_room_;
  const Result<RoomReply> reply = DFS_AWAIT(common_.session.ask(GetRoom{ino, who.as}, kShortWait));
  if (reply && ino == root()) last_room_ = *reply;
  co_return reply ? *reply : last_room_;
}

template <Request R>
Task<Result<InodeView>> FileSystem::change_names(R request, const At& named) {
  if (is_too_long(named)) co_return posix_error(ENAMETOOLONG);
  const Instant asked = common_.bus.now();
  const Result<InodesChanged> reply = DFS_AWAIT(common_.session.ask(std::move(request)));
  names_.forget();
  if (!reply) co_return reply.error();
  const InodeView view = learn(*reply, asked);
  KnownInode* const known = common_.attributes.find(reply->inodes.front().ino);
  if (known != nullptr) known->set_name(named.in, std::string_view(named.path).substr(1));
  co_return view;
}

Task<Result<InodeView>> FileSystem::make(MakeInode request) {
  co_return DFS_AWAIT(change_names(request, request.at));
}

// A new name often publishes a file. It must not be durable before the content is.
Task<Result<InodeView>> FileSystem::link(AddName request) {
  const FilePointer file = find_file(request.of.in);
  if (file) DFS_AWAIT(file->commits.flush());
  co_return DFS_AWAIT(change_names(request, request.at));
}

Task<Result<void>> FileSystem::move(MoveName request) {
  std::vector<FilePointer> moved;
  for (const auto& [ino, file] : files_) {
    if (file->commits.empty()) continue;
    const KnownInode* const known = common_.attributes.find(ino);
    const std::string_view name = std::string_view(request.from.path).substr(1);
    if (known == nullptr || known->has_name(request.from.in, name)) moved.push_back(file);
  }
  for (const FilePointer& file : moved) DFS_AWAIT(file->commits.flush());
  DFS_AWAIT_OK(change_names(request, request.to));
  co_return Result<void>();
}

Task<Result<void>> FileSystem::remove(RemoveName request) {
  DFS_AWAIT_OK(change_names(request, request.at));
  co_return Result<void>();
}

// Earlier writes come first: their commit would set the modification time again.
Task<Result<InodeView>> FileSystem::change(ChangeInode request) {
  const FilePointer file = find_file(request.at.in);
  if (file) DFS_AWAIT(file->commits.flush());
  const Instant asked = common_.bus.now();
  DFS_AWAIT_VALUE(const InodesChanged reply, ask_about(request.at.in, request));
  co_return learn(reply, asked);
}

Task<Result<void>> FileSystem::drop_set_id(Who who, Ino ino) {
  DFS_AWAIT_VALUE(const InodeView view, attributes(who, ino));
  const uint32_t mode = view.info.mode;
  const uint32_t dropped = S_ISUID | ((mode & S_IXGRP) != 0 ? S_ISGID : 0);
  if ((mode & dropped) == 0) co_return Result<void>();
  DFS_AWAIT_OK(change({{ino}, who.as, {.set_mode = true}, mode & ~dropped}));
  common_.kernel.drop_attributes(ino);
  co_return Result<void>();
}

std::unique_ptr<DirectoryReader> FileSystem::open_directory(Who who, Ino ino) {
  return std::make_unique<DirectoryReader>(common_, names_, ino, std::move(who.as));
}

std::optional<InodeView> FileSystem::view_of(Ino directory, const DirectoryPage& page,
                                             const ListEntry& entry) {
  if (!names_.is_fresh(page) || entry.info.changed_ms == 0) return std::nullopt;
  return learn_name(directory, entry.name, entry.info, page.as_of);
}

Ino FileSystem::parent_of(Ino directory) {
  const KnownInode* const known = common_.attributes.find(directory);
  return known != nullptr && known->parent != 0 ? known->parent : directory;
}

}  // namespace dfs::mount
