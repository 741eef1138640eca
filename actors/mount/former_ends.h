// Where a file ended before other machines made it longer. The kernel's page at such an end has
// zeros behind it. If that page is dirty when the kernel learns the new size, it writes the zeros
// too. They must not replace the bytes of the other machine.
#pragma once

#include <set>
#include <string_view>

#include "actors/mount/kernel.h"

namespace dfs::mount {

class FormerEnds {
 public:
  static constexpr size_t kEndsMax = 256;

  void add(uint64_t size);
  // The kernel reads the pages of this range again, or a program writes to them.
  void forget(const FileRange& range);
  void clear() { ends_.clear(); }

  // The length of a write of dirty pages, without the zeros behind a former end.
  size_t stored_length(uint64_t offset, std::string_view bytes) const;

 private:
  std::set<uint64_t> ends_;
};

}  // namespace dfs::mount
