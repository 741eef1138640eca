// What a CommitQueue does with writes that it cannot commit.
#include "actors/mount/mounted_file.h"

namespace dfs::mount {

namespace {

constexpr size_t kPathStepsMax = 2048;

// By the kernel's names, which may be out of date.
std::string last_path_of(MountCommon& common, Ino file) {
  std::string path;
  Ino at = file;
  for (size_t steps = 0; at != common.session.opened().root.ino; ++steps) {
    const std::optional<NameIn> name = common.heads.memory.name_of(at);
    if (!name || steps == kPathStepsMax) return "inode-" + std::to_string(at) + path;
    path.insert(0, "/" + name->name);
    at = name->directory;
  }
  return (common.settings.path == "/" ? "" : common.settings.path) + path;
}

}  // namespace

Result<void> CommitQueue::take_unreported() {
  if (std::exchange(failures_reported_, failures_) == failures_) return {};
  file_.note();
  return failure_;
}

void CommitQueue::report_loss(const Queued& change, const Error& error) {
  if (!is_behind_loss(change)) {
    ++failures_;
    failure_ = error;
    file_.note();
    start_commit();  // it fails, and later writes must not join it
    file_.pages.drop();
  }
  common_.bus.log(
      Level::error, "writes were lost",
      {{"ino", file_.ino()}, {"bytes", change.bytes.bytes()}, {"why", error.describe()}});
}

LocalCopy CommitQueue::copy_of(const Queued& change) const {
  const bool is_first = changes_.front().get() == &change && file_.committed().size == 0;
  return {last_path_of(common_, file_.ino()), change.request.as, change.bytes,
          is_first && changes_.size() == 1 && failures_ == 0};
}

// One copy gets all writes, at the places that the programs saw.
Task<void> CommitQueue::rescue_all() {
  LocalCopy copy{last_path_of(common_, file_.ino()), writer_, written({0, kFileBytesMax}),
                 file_.committed().size == 0};
  if (copy.bytes.empty() || file_.committed().links == 0) co_return;
  DFS_AWAIT(common_.heads.rescuer.save_locally(std::move(copy)));
}

}  // namespace dfs::mount
