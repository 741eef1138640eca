// What a CommitQueue does with writes that it cannot commit.
#include "actors/mount/mounted_file.h"
#include "messages/reasons.h"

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

// One copy gets all writes, at the places that the programs saw.
LocalCopy CommitQueue::copy_of_all() const {
  return {last_path_of(common_, file_.ino()), writer_, written({0, kFileBytesMax}),
          file_.committed().size == 0 && failures_ == 0};
}

// The first change has failed. A program that hears of a full disk can write again. After a fence
// it cannot, and neither can a program that has closed the file.
Task<void> CommitQueue::rescue(Pointer change, Error why) {
  const bool is_late = why.has_reason(reason::kLate);
  if (is_late) file_.lose_handles();
  const bool is_loss_of_mount = is_late || why.has_reason(reason::kShutOut) || file_.writers == 0;
  const bool is_of_ended =
      why.code == Code::fenced || !common_.session.lives(change->request.as.origin.session);
  if (!is_loss_of_mount && !is_of_ended) co_return;
  if (change->is_rescued || change->bytes.empty()) co_return;
  if (file_.committed().links == 0 && !is_late) co_return;
  LocalCopy copy = copy_of_all();
  if (is_behind_loss(*change)) {
    copy.bytes = change->bytes;
  } else {
    start_commit();
    for (const Pointer& each : changes_) each->is_rescued = true;
  }
  Heads& heads = common_.heads;
  if (is_loss_of_mount) heads.losses.add_writes(why);
  const std::optional<NameIn> name = heads.memory.name_of(file_.ino());
  if (is_late && name) {
    DFS_AWAIT(heads.rescuer.save_beside(name->directory, std::move(copy)));
  } else {
    DFS_AWAIT(heads.rescuer.save_locally(std::move(copy)));
  }
}

Task<void> CommitQueue::rescue_all() {
  LocalCopy copy = copy_of_all();
  if (copy.bytes.empty() || file_.committed().links == 0) co_return;
  DFS_AWAIT(common_.heads.rescuer.save_locally(std::move(copy)));
}

}  // namespace dfs::mount
