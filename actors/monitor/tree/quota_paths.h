// The quotas of directories, by their paths. The first new quota from feature level 11 on builds an
// index. Until then there are so few quotas that a search reads them all.
#pragma once

#include <string>
#include <vector>

#include "actors/monitor/tree/versioned_rows.h"

namespace dfs {

struct QuotaSearch {
  std::string path;
  bool strictly = false;   // without a quota at the path itself
  std::string after = {};  // the `place` of the last one that was found
  size_t limit = SIZE_MAX;
};
struct FoundQuota {
  std::string place;
  std::string key;
  QuotaRow row;
};
// The quotas at a path and below it, by the paths that they had before this command.
Result<std::vector<FoundQuota>> find_quotas(Rows& rows, const QuotaSearch& search);

// Before a command adds a quota.
Result<void> require_quota_index(VersionedRows& rows);
// The quota with this key has got the path, or lost it. Both do nothing for the quota of a user.
Result<void> index_quota(VersionedRows& rows, const std::string& key, const std::string& path);
Result<void> unindex_quota(VersionedRows& rows, const std::string& key, const std::string& path);

}  // namespace dfs
