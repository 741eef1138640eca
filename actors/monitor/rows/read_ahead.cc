#include "actors/monitor/rows/read_ahead.h"

#include <algorithm>

namespace dfs {

namespace {

// A scan may pass this many rows for each one that is wanted.
constexpr size_t kRowsPerWanted = 3;
// A row of attributes has up to 64 KiB. Most files have none, and a short scan proves that.
constexpr size_t kXattrRowsAhead = 4;

}  // namespace

Result<void> read_entries_ahead(Rows& rows, Ino directory, std::string_view first,
                                std::string_view last, size_t count) {
  // In the history a NUL follows the name, so the end must lie behind that.
  return rows.read_ahead(keys::entry(directory, first), keys::entry(directory, last) + '\1',
                         kRowsPerWanted * count);
}

Result<void> read_inodes_ahead(Rows& rows, const std::vector<Ino>& inos) {
  if (inos.size() < kWorthReadingAhead) return {};
  const auto [lowest, highest] = std::minmax_element(inos.begin(), inos.end());
  const size_t rows_max = kRowsPerWanted * inos.size();
  if (*highest - *lowest >= rows_max) {
    std::vector<std::string> wanted(inos.size());
    std::transform(inos.begin(), inos.end(), wanted.begin(), keys::inode);
    return rows.fetch_ahead(std::move(wanted));
  }
  DFS_CHECK(rows.read_ahead(keys::inode(*lowest), keys::inode(*highest + 1), rows_max));
  return rows.read_ahead(keys::xattrs(*lowest), keys::xattrs(*highest + 1), kXattrRowsAhead);
}

}  // namespace dfs
