#include "actors/mount/replaced_content.h"

namespace dfs::mount {

ReplacedContent::ReplacedContent(MountCommon& common, Caller reader, InodeInfo info, LogIndex index)
    : slices(common.workbench(), common.transfer_options(), common.reads,
             [this](FileRange range) { return ask_slices(range); }),
      common_(common),
      reader_(std::move(reader)),
      info_(std::move(info)),
      index_(index) {}

Task<Result<SliceList>> ReplacedContent::ask_slices(FileRange range) {
  const ReadSlices request{.file = {info_.ino},
                           .as = reader_,
                           .range = range,
                           .at = {index_},
                           .packs = true,
                           .codes = true,
                           .frames = true};
  Result<SliceList> list = DFS_AWAIT(common_.session.ask(request));
  lost_ = list ? list->info.replaced != info_.replaced
               : list.code() == Code::expired || list.code() == Code::not_found ||
                     list.code() == Code::denied;
  if (lost_) co_return posix_error(ESTALE);
  co_return list;
}

Task<Result<std::vector<Payload>>> ReplacedContent::read(FileRange range, bool in_order) {
  range.length = std::min(range.length, info_.size - std::min(info_.size, range.offset));
  return slices.read(range, in_order);
}

}  // namespace dfs::mount
