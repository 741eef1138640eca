#include "actors/client/transfers/frame_reader.h"

namespace dfs {

namespace {
constexpr size_t kKnownPagesMax = 256;  // of one object; each takes 1 KiB
}  // namespace

FileRange FrameReader::first_of(FileRange content) {
  return {content.offset, std::min(content.length, kPartBytes - content.offset % kPartBytes)};
}

Task<Result<Payload>> FrameReader::fetch(FileRange stored, bool goes_on) {
  std::vector<std::pair<FileRange, std::shared_ptr<PartCache::Fetch>>> awaited;
  for (uint64_t offset = stored.offset; offset < stored.end();) {
    const uint64_t part_end = object_->part_at(offset).end();
    const FileRange range{offset, std::min(part_end, stored.end()) - offset};
    awaited.emplace_back(range, parts_.fetch(object_, range, goes_on));
    offset = range.end();
    // The part ends with the index, so no reader of frames comes to its end.
    if (offset >= FramePage::place(object_->compression(), 0).offset)
      awaited.back().second->consumed = true;
    if (goes_on && offset < stored.end()) parts_.passed(awaited.back().second);
  }
  std::string joined;
  for (const auto& each : awaited) {
    PartCache::Fetch& part = *each.second;
    while (!part.outcome) DFS_AWAIT(part.done.wait());
    DFS_CO_CHECK(*part.outcome);
    const Payload bytes =
        (*part.outcome)->slice(each.first.offset - part.range.offset, each.first.length);
    if (awaited.size() == 1) co_return bytes;
    joined += bytes.view();
  }
  co_return Payload::of(std::move(joined));
}

Task<Result<std::shared_ptr<const FramePage>>> FrameReader::page_for(FileRange content) {
  const uint64_t number = content.offset / kPageContentBytes;
  auto& known = object_->pages;
  if (const auto found = known.find(number); found != known.end()) co_return found->second;
  const Compression& whole = object_->compression();
  // Only whole parts pass through the disk cache. The only part has the frames too.
  const bool takes_part = in_order_ && (object_->has_cache() || whole.bytes <= kPartBytes);
  DFS_AWAIT_VALUE(const Payload bytes, fetch(FramePage::place(whole, number), takes_part));
  DFS_CO_VALUE(FramePage page, FramePage::parse(whole, number, bytes.view()));
  if (known.size() == kKnownPagesMax) known.erase(known.begin());
  co_return known[number] = std::make_shared<const FramePage>(std::move(page));
}

Task<Result<Payload>> FrameReader::read(FileRange content) {
  DFS_AWAIT_VALUE(const auto page, page_for(content));
  DFS_AWAIT_VALUE(const Payload stored, fetch(page->stored(content), in_order_));
  if (page->is_stored_plain(content)) co_return stored;
  const auto plain = std::make_shared<Result<std::string>>(std::string());
  const std::function<void()> expand = [plain, page, content, stored] {
    *plain = page->expand(content, stored.view());
  };
  if (content.length <= kFrameBytes) {
    expand();  // quicker than the pool
  } else {
    DFS_AWAIT_OK(object_->on_pool(expand));
  }
  DFS_CO_CHECK(*plain);
  co_return Payload::of(std::move(**plain));
}

Task<bool> FrameReader::read_ahead(FileRange content) {
  const auto page = DFS_AWAIT(page_for(content));
  if (!page) co_return false;
  const FileRange stored = (*page)->stored(content);
  for (uint64_t offset = stored.offset; offset < stored.end();) {
    const FileRange part = object_->part_at(offset);
    if (!parts_.read_ahead(object_, part)) co_return false;
    offset = part.end();
  }
  co_return true;
}

}  // namespace dfs
