// The barriers of a whole mount, and its end.
#include "actors/mount/file_system.h"

namespace dfs::mount {

namespace {
constexpr Duration kStopLook = std::chrono::milliseconds(25);
constexpr Duration kCloseWaits = std::chrono::seconds(1);
}  // namespace

// A file outside of the directory whose pool takes nothing delays only its own writers.
Task<Result<void>> FileSystem::sync_directory(Ino directory) {
  std::vector<std::pair<FilePointer, uint64_t>> written;  // with their failures so far
  for (const auto& [ino, file] : files_) {
    if (file->writers > 0 || !file->commits.empty()) {
      written.emplace_back(file, file->commits.failures());
    }
  }
  const auto is_inside = [&](Ino file) {
    return directory == root() || kernel_names_.may_be_below(file, directory, root());
  };
  for (const auto& each : written) {
    const FilePointer file = each.first;
    DFS_AWAIT(is_inside(file->ino()) ? file->commit_all() : file->commit_unless_stuck());
  }
  DFS_AWAIT_OK(common_.heads.barrier());
  const Result<void> lost = common_.heads.losses.state_at(directory);
  if (!lost) DFS_AWAIT(common_.heads.rescuer.settle());
  DFS_CO_CHECK(lost);
  for (const auto& [ino, file] : files_) {
    if (file->writers == 0) common_.unreported.add(ino, file->commits.take_unreported());
  }
  DFS_CO_CHECK(common_.unreported.take_for_directory(is_inside));
  for (const auto& [file, failures] : written) {
    const bool has_lost = file->commits.failures() != failures;
    if (has_lost && is_inside(file->ino())) co_return file->commits.failure();
  }
  co_return Result<void>();
}

void FileSystem::drain() {
  common_.heads.queue.drain();
}

// The close of an open file waits for its writes, and tells its program what became of them.
bool FileSystem::is_settled() const {
  const auto is_writing = [](const auto& each) {
    return each.second->writers == 0 && each.second->commits.is_writing();
  };
  return common_.heads.queue.empty() && common_.heads.rescuer.is_idle() &&
         std::ranges::none_of(files_, is_writing);
}

std::vector<std::string> FileSystem::troubles() const {
  std::vector<std::string> all = common_.heads.queue.troubles();
  for (const auto& [ino, file] : files_) {
    const Result<void>& stall = file->commits.stall();
    if (stall) continue;
    const auto pool = stall.error().cause.find("pool");
    const std::string whose = pool == stall.error().cause.end() ? "" : " " + pool->second;
    const std::string text = "writes wait for the pool" + whose + ": " + stall.error().text;
    if (!std::ranges::contains(all, text)) all.push_back(text);
  }
  return all;
}

Task<Result<void>> FileSystem::stop() {
  Heads& heads = common_.heads;
  const Instant end = common_.bus.now() + common_.settings.patience;
  const bool had_losses = !heads.losses.state();
  common_.writes.commit_all();
  const auto has_commits = [](const auto& each) { return each.second->commits.is_writing(); };
  while (std::ranges::any_of(files_, has_commits) && common_.bus.now() < end) {
    DFS_AWAIT(sleep(common_.bus, kStopLook));
  }
  DFS_AWAIT(common_.wait_at_most(end - common_.bus.now(), heads.queue.await(heads.queue.last())));
  DFS_AWAIT(common_.wait_at_most(end - common_.bus.now(), heads.rescuer.settle()));
  timers_.clear();
  renewals_.clear();
  heads.leases.stop();

  const Error late{Code::timeout,
                   "the cluster has not taken the last changes in time; the log of "
                   "the mount says where their bytes are saved"};
  const bool has_rest = !heads.queue.empty() || std::ranges::any_of(files_, has_commits);
  heads.rescuer.avoid_cluster();
  const std::map<Ino, FilePointer> files = files_;
  for (const auto& each : files) DFS_AWAIT(each.second->commits.rescue_all());
  heads.queue.give_up(late);
  DFS_AWAIT(heads.rescuer.settle());
  // Without an answer the lease ends the session.
  const CloseMount close{common_.session.id(), heads.queue.stream()};
  (void)DFS_AWAIT(common_.session.ask(close, kCloseWaits));
  if (has_rest) co_return late;
  co_return had_losses ? Result<void>() : heads.losses.state();
}

}  // namespace dfs::mount
