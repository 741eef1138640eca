#include "actors/mount/past_handles.h"

namespace dfs::mount {

PastFile::PastFile(PastTree& tree, MountCommon& common, PastFileNote its_opened)
    : opened(std::move(its_opened)),
      slices(common.workbench(), common.transfer_options(), common.reads,
             [this, &tree](FileRange range) {
               return tree.read_slices(opened.place, opened.as, range);
             }),
      common_(common) {}

Task<Result<std::vector<Payload>>> PastFile::read(FileRange range) {
  const uint64_t size = opened.info.size;
  const bool in_order =
      stream_.follow(range, size, {shared_from_this(), &slices}, common_.background);
  range.length = std::min(range.length, size - std::min(size, range.offset));
  return slices.read(range, in_order);
}

Task<Result<std::span<const PastEntry>>> PastListing::read(PastTree& tree, Who who, Node node,
                                                           uint64_t position) {
  if (position == 0 || position < first_) *this = {};
  while (position >= first_ + page_.entries.size() && page_.more) {
    const std::string after = page_.entries.empty() ? "" : page_.entries.back().name;
    DFS_AWAIT_VALUE(PastPage next, tree.list(who, node, after));
    first_ += page_.entries.size();
    page_ = std::move(next);
    page_.more = page_.more && !page_.entries.empty();
  }
  const std::span<const PastEntry> all(page_.entries);
  co_return all.subspan(std::min<size_t>(position - first_, all.size()));
}

void PastHandles::inherit() {
  for (auto& noted : common_.session.notebook.inherit<PastFileNote>()) {
    files_[noted.value.handle] = {std::make_shared<PastFile>(tree_, common_, noted.value),
                                  std::move(noted.note)};
  }
}

Task<Result<void>> PastHandles::open_file(uint64_t handle, Who who, Node node, OpenMode mode) {
  DFS_AWAIT_VALUE(PastTree::Opened opened, tree_.open(who, node, mode));
  const PastFileNote note{handle, node, opened.place, who.as, opened.first.info};
  const auto file = std::make_shared<PastFile>(tree_, common_, note);
  file->slices.learn(0, std::move(opened.first));
  files_[handle] = {file, common_.session.notebook.write(note)};
  co_return Result<void>();
}

std::optional<InodeView> PastHandles::attributes_of_open(Node node) const {
  for (const auto& [handle, held] : files_) {
    if (held.file->opened.node == node) return InodeView{held.file->opened.info, node};
  }
  return std::nullopt;
}

std::shared_ptr<PastListing> PastHandles::listing(uint64_t handle) {
  std::shared_ptr<PastListing>& found = listings_[handle];
  if (!found) found = std::make_shared<PastListing>();
  return found;
}

void PastHandles::release(uint64_t handle) {
  files_.erase(handle);
  listings_.erase(handle);
}

}  // namespace dfs::mount
