#include "actors/mount/unreported_losses.h"

namespace dfs::mount {

void UnreportedLosses::add(Ino file, const Result<void>& loss) {
  if (loss) return;
  if (losses_.size() == kFilesMax && !losses_.contains(file)) {
    return of_mount_.add_writes_of_any_file(loss.error());
  }
  const LossNote noted{file, NotedError::of(loss.error())};
  losses_.insert_or_assign(file, Loss{noted, notebook_.write(noted)});
}

void UnreportedLosses::inherit() {
  for (auto& noted : notebook_.inherit<LossNote>()) {
    losses_[noted.value.ino] = {noted.value, std::move(noted.note)};
  }
}

void UnreportedLosses::note_writer(Ino file) {
  const auto found = losses_.find(file);
  if (found == losses_.end()) return;
  Loss& loss = found->second;
  loss.value.guards_name = loss.value.fails_directory = false;
  loss.note = notebook_.write(loss.value);
}

Result<void> UnreportedLosses::take_for_sync(Ino file) {
  const auto loss = losses_.extract(file);
  return loss.empty() ? Result<void>() : loss.mapped().value.error.error();
}

Result<void> UnreportedLosses::take_for_naming(Ino file) {
  const auto found = losses_.find(file);
  const bool guards = found != losses_.end() && found->second.value.guards_name;
  return guards ? take_for_sync(file) : Result<void>();
}

Result<void> UnreportedLosses::take_for_directory(const std::function<bool(Ino)>& is_inside) {
  Result<void> last;
  for (auto& [file, loss] : losses_) {
    if (!loss.value.fails_directory || !is_inside(file)) continue;
    loss.value.fails_directory = false;
    loss.note = notebook_.write(loss.value);
    last = loss.value.error.error();
  }
  return last;
}

}  // namespace dfs::mount
