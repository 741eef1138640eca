// What the former versions in buckets use of quotas (buckets.md). A new quota cannot count them as
// it counts files, because their rows have no history. So the table always has their sums.
#pragma once

#include "actors/monitor/tree/quotas.h"

namespace dfs {

// Of one owner in one bucket. Both are in the key.
struct VersionUseRow {
  static constexpr bool kVersioned = false;
  int64_t bytes = 0;
  int64_t files = 0;
  DFS_FIELDS(bytes, files)
};

// Adds what quotas count of the row of a version, times `sign`.
Result<void> add_version_use(VersionUse& use, std::string_view key, std::string_view row, int sign);
// Adds the changes of a command to the sums.
Result<void> store_version_use(VersionedRows& rows, const VersionUse& changes);
// What the quota with this key must count of the sums. Its row must exist.
Result<Usage> version_use_in(Rows& rows, const std::string& quota);

}  // namespace dfs
