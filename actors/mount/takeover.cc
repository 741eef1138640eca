// A FileSystem continues the work of a predecessor from its notes.
#include "actors/mount/file_system.h"

namespace dfs::mount {

namespace {
constexpr Duration kTakeoverPause = std::chrono::milliseconds(250);
constexpr size_t kLookUpsAtOnce = 64;
}  // namespace

InheritedHandles FileSystem::inherit(uint32_t restarts) {
  Notebook& notebook = common_.session.notebook;
  Heads& heads = common_.heads;
  common_.session.inherit();
  common_.attributes.keep_always(root());
  learn(common_.session.opened().root, {});
  heads.leases.inherit(restarts);
  heads.once.inherit();
  heads.losses.inherit();
  heads.rescuer.inherit();
  heads.queue.inherit();
  for (const Ino ino : kernel_names_.inherit()) long_caches_.take_back(ino);
  for (auto& removed : notebook.inherit<RemovedNote>()) {
    learn(removed.value.info, {});
    kernel_names_.note_removed(removed.value.info);
  }
  common_.unreported.inherit();
  inherit_files();
  locks_.inherit(files_);
  return {inherit_handles(), inherit_directories()};
}

void FileSystem::inherit_files() {
  Notebook& notebook = common_.session.notebook;
  for (auto& file : notebook.inherit<FileNote>()) {
    const Ino ino = file.value.present.info.ino;
    files_[ino] = std::make_shared<MountedFile>(common_, std::move(file));
  }
  std::map<Cause, std::vector<Inherited<WriteNote>>> writes;
  for (auto& write : notebook.inherit<WriteNote>()) {
    writes[write.value.commit].push_back(std::move(write));
  }
  auto commits = notebook.inherit<CommitNote>();
  std::ranges::sort(commits, {}, [](const auto& commit) { return commit.value.cause; });
  for (auto& commit : commits) {
    CommitQueue& queue = files_.at(commit.value.ino)->commits;
    auto& its_writes = writes[commit.value.cause];
    queue.inherit(std::move(commit), std::move(its_writes));
  }
}

std::map<uint64_t, HandlePointer> FileSystem::inherit_handles() {
  std::map<uint64_t, HandlePointer> handles;
  for (auto& noted : common_.session.notebook.inherit<HandleNote>()) {
    HandlePointer& handle = handles[noted.value.handle];
    const FilePointer file = files_.at(ino_in(noted.value.node));
    handle = std::make_unique<FileHandle>(common_, locks_, file, std::move(noted),
                                          [this](const auto& its) { retire_if_unused(its); });
  }
  for (auto& owner : common_.session.notebook.inherit<LockOwnerNote>()) {
    FileHandle& handle = *handles.at(owner.value.handle);
    handle.inherit(std::move(owner));
  }
  return handles;
}

std::map<uint64_t, std::unique_ptr<DirectoryReader>> FileSystem::inherit_directories() {
  std::map<uint64_t, std::unique_ptr<DirectoryReader>> readers;
  for (const auto& noted : common_.session.notebook.inherit<DirectoryNote>()) {
    const Ino ino = noted.value.ino;
    auto reader = std::make_unique<DirectoryReader>(common_, listings_, ino, noted.value.as);
    if (noted.value.fills_kernel) {
      long_caches_.continue_listing(ino);
      reader->stops_filling = [this, ino] { long_caches_.end_listing(ino); };
    }
    reader->keep(noted.value.handle);
    inherited_directories_[ino] = noted.value.as;
    readers[noted.value.handle] = std::move(reader);
  }
  for (auto& page : common_.session.notebook.inherit<PageNote>()) {
    DirectoryReader& reader = *readers.at(page.value.handle);
    reader.inherit(std::move(page));
  }
  return readers;
}

void FileSystem::take_over(std::function<void()> ready) {
  timers_.spawn(catch_up(std::move(ready)));
}

// The usual renewals would return the leases, and learn of files, before their time.
Task<void> FileSystem::keep_session_alive() {
  while (true) {
    const RenewMount request{common_.session.id()};
    const auto reply = DFS_AWAIT(common_.session.ask(request, 20 * kTakeoverPause));
    if (reply) renewed_ = common_.bus.now();
    DFS_AWAIT(sleep(common_.bus, kTakeoverPause));
  }
}

// If this fails, the next call on the inode reports why.
Task<void> FileSystem::look_at_inherited(Ino ino, Caller as) {
  const FilePointer file = find_file(ino);
  while (true) {
    const Instant asked = common_.bus.now();
    const Result<StatReply> reply = DFS_AWAIT(ask_about(ino, LookUp{{ino}, as}));
    if (reply && file) file->catch_up(reply->info, {reply->freshness.applied, asked});
    if (reply) learn(reply->info, {reply->freshness.applied, asked});
    if (!is_retryable(reply.code()) && reply.code() != Code::login_needed) break;
    DFS_AWAIT(sleep(common_.bus, kTakeoverPause));
  }
  // The predecessor may have died before it noted that the heads keep the file.
  if (file && file->committed().links == 0 && file->kept_by() == 0) (void)DFS_AWAIT(file->keep());
}

struct FileSystem::Looking {
  std::map<Ino, Caller> left;
  size_t flows = kLookUpsAtOnce;
  Signal ended = {};
};

Task<void> FileSystem::look_at_each(Looking& looking) {
  while (!looking.left.empty()) {
    const auto next = looking.left.extract(looking.left.begin());
    DFS_AWAIT(look_at_inherited(next.key(), next.mapped()));
  }
  if (--looking.flows == 0) looking.ended.notify();
}

Task<void> FileSystem::catch_up(std::function<void()> ready) {
  Heads& heads = common_.heads;
  const std::map<Ino, FilePointer> files = files_;
  Looking looking{std::exchange(inherited_directories_, {})};
  TaskScope helpers;
  renewed_ = common_.bus.now();
  helpers.spawn(keep_session_alive());
  OnceOnly::Settling settling;
  settling.version_of = [this](Ino ino) {
    const FilePointer file = find_file(ino);
    return file ? file->committed().version : UINT64_MAX;
  };
  settling.granted = [&heads](const Lease& lease) { heads.leases.add_unusable(lease); };
  DFS_AWAIT(heads.once.settle(settling));
  DFS_AWAIT(heads.queue.send_inherited());

  for (const auto& [ino, file] : files) {
    file->commits.drop_applied();
    looking.left[ino] = file->reader;
  }
  for (size_t i = 0; i < kLookUpsAtOnce; ++i) helpers.spawn(look_at_each(looking));
  while (looking.flows > 0) DFS_AWAIT(looking.ended.wait());

  // From this renewal on, the mount returns all leases, with the locks that programs hold.
  while (true) {
    const Result<Duration> renewal = DFS_AWAIT(renew_once());
    if (renewal || !common_.session.standing()) break;
    DFS_AWAIT(sleep(common_.bus, kTakeoverPause));
  }
  helpers.clear();
  for (const auto& [ino, file] : files) {
    file->commits.start_inherited();
    file->pages.drop();
    if (file->commits.of_dirty_pages.writer != 0)
      common_.background.spawn(collect_late_pages(file));
  }
  locks_.start_inherited();
  timers_.spawn(tick());
  renewals_.spawn(renew());
  ready();
  (void)DFS_AWAIT(room({{common_.session.opened().others != ForOthers::none}}, root()));
}

}  // namespace dfs::mount
