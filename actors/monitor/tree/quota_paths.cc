#include "actors/monitor/tree/quota_paths.h"

#include <algorithm>

#include "messages/doors/rights.h"
#include "messages/feature_levels.h"

namespace dfs {

namespace {

constexpr const char* kQuotaIndexMark = "tree-quotas";

std::string quotas_at(const std::string& path) {
  return "tree-quota" + (path == "/" ? "" : path) + "/";
}

// A removed directory keeps its quota until it is pruned, so two quotas may have one path.
std::string quota_place(const std::string& key, const std::string& path) {
  return quotas_at(path) + '\0' + key;
}

Result<bool> has_quota_index(Rows& rows) {
  DFS_VALUE(const auto mark, rows.get<MarkRow>(kQuotaIndexMark));
  return mark.has_value();
}

Result<std::vector<FoundQuota>> search_all_quotas(Rows& rows, const QuotaSearch& search) {
  std::vector<FoundQuota> found;
  Result<void> read;
  const std::string prefix(1, keys::kQuota);
  const std::string from = std::max(prefix, search.after + '\0');
  DFS_CHECK(rows.scan(from, after_prefix(prefix), [&](auto key, auto value) {
    Result<QuotaRow> row = decode<QuotaRow>(value);
    if (!row) read = row.error();
    const bool fits = row && !row->path.empty() && is_within(row->path, search.path) &&
                      !(search.strictly && row->path == search.path);
    if (fits) found.push_back({std::string(key), std::string(key), std::move(*row)});
    return read.ok() && found.size() < search.limit;
  }));
  DFS_CHECK(read);
  return found;
}

Result<std::vector<FoundQuota>> search_quota_index(Rows& rows, const QuotaSearch& search) {
  std::vector<FoundQuota> found;
  const std::string prefix = quotas_at(search.path);
  const std::string from = std::max(prefix + (search.strictly ? "\1" : ""), search.after + '\0');
  const std::string until = after_prefix(prefix);
  if (from >= until) return found;
  DFS_CHECK(rows.scan(from, until, [&](auto place, auto) {
    found.push_back({std::string(place), std::string(place.substr(place.find('\0') + 1)), {}});
    return found.size() < search.limit;
  }));
  for (FoundQuota& quota : found) {
    DFS_VALUE(quota.row, rows.require<QuotaRow>(quota.key));
  }
  return found;
}

}  // namespace

Result<std::vector<FoundQuota>> find_quotas(Rows& rows, const QuotaSearch& search) {
  DFS_VALUE(const bool is_indexed, has_quota_index(rows));
  return is_indexed ? search_quota_index(rows, search) : search_all_quotas(rows, search);
}

Result<void> require_quota_index(VersionedRows& rows) {
  if (rows.level() < kServersLevel) return {};
  DFS_VALUE(const bool is_indexed, has_quota_index(rows));
  if (is_indexed) return {};
  DFS_VALUE(const std::vector<FoundQuota> all, search_all_quotas(rows, {"/"}));
  for (const FoundQuota& quota : all) rows.put(quota_place(quota.key, quota.row.path), MarkRow());
  rows.put(kQuotaIndexMark, MarkRow());
  return {};
}

Result<void> index_quota(VersionedRows& rows, const std::string& key, const std::string& path) {
  DFS_VALUE(const bool is_indexed, has_quota_index(rows));
  if (is_indexed && !path.empty()) rows.put(quota_place(key, path), MarkRow());
  return {};
}

Result<void> unindex_quota(VersionedRows& rows, const std::string& key, const std::string& path) {
  DFS_VALUE(const bool is_indexed, has_quota_index(rows));
  if (is_indexed && !path.empty()) rows.erase<MarkRow>(quota_place(key, path));
  return {};
}

}  // namespace dfs
