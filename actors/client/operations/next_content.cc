#include "actors/client/operations/next_content.h"

#include <algorithm>
#include <cstring>

namespace dfs {

Task<Result<std::string>> NextContent::fetch(uint64_t offset, size_t size) {
  if (offset >= next_.kept || size == 0) co_return std::string();
  const uint64_t length = std::min<uint64_t>(size, next_.kept - offset);
  Result<std::string> bytes = DFS_AWAIT(old_(ByteRange{offset, length}));
  if (!bytes || bytes->size() == length) co_return bytes;
  co_return Error{Code::conflict, "the file became shorter while it was read"};
}

Result<size_t> NextContent::read(uint64_t offset, void* out, size_t size) {
  auto* to = static_cast<char*>(out);
  size_t left =
      static_cast<size_t>(std::min<uint64_t>(size, next_.size - std::min(offset, next_.size)));
  const size_t wanted = left;
  uint64_t begin = next_.kept;
  for (const auto& source : next_.added) {
    const uint64_t end = begin + source->size();
    while (left > 0 && offset >= begin && offset < end) {
      const size_t most = static_cast<size_t>(std::min<uint64_t>(left, end - offset));
      const auto got = source->read(offset - begin, to, most);
      if (!got) return got;
      if (*got == 0) return {Code::local_changed, "a local file became shorter while it was read"};
      to += *got;
      offset += *got;
      left -= *got;
    }
    begin = end;
  }
  std::memset(to, 0, left);
  return wanted;
}

Result<void> NextContent::unchanged() {
  for (const auto& source : next_.added) DFS_CHECK(source->unchanged());
  return {};
}

}  // namespace dfs
