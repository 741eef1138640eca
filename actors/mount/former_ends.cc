#include "actors/mount/former_ends.h"

#include <algorithm>

namespace dfs::mount {

void FormerEnds::add(uint64_t size) {
  if (size != page_of(size) && ends_.size() < kEndsMax) ends_.insert(size);
}

void FormerEnds::forget(const FileRange& range) {
  ends_.erase(ends_.lower_bound(page_of(range.offset)),
              ends_.lower_bound(page_of(range.end() + kPageBytes - 1)));
}

size_t FormerEnds::stored_length(uint64_t offset, std::string_view bytes) const {
  if (bytes.empty()) return 0;
  const uint64_t end = offset + bytes.size();
  const uint64_t last_page = std::max(offset, page_of(end - 1));
  for (auto at = ends_.lower_bound(last_page); at != ends_.end() && *at < end; ++at) {
    if (bytes.find_first_not_of('\0', *at - offset) == std::string_view::npos) return *at - offset;
  }
  return bytes.size();
}

}  // namespace dfs::mount
