#include "cli/parsing/entry_order.h"

#include <algorithm>
#include <utility>

namespace dfs::cli {

void sort_entries(std::vector<ListEntry>& entries, EntryOrder order, bool reverse) {
  const auto before = [order](const ListEntry& a, const ListEntry& b) {
    const auto time_of = [](const InodeInfo& info) {
      return std::pair(info.modified_ms, info.modified_ns);
    };
    if (order == EntryOrder::time && time_of(a.info) != time_of(b.info)) {
      return time_of(a.info) > time_of(b.info);
    }
    if (order == EntryOrder::size && a.info.size != b.info.size) return a.info.size > b.info.size;
    return a.name < b.name;
  };
  std::sort(entries.begin(), entries.end(), before);
  if (reverse) std::reverse(entries.begin(), entries.end());
}

}  // namespace dfs::cli
