#include "actors/monitor/tree/version_use.h"

#include <algorithm>

namespace dfs {

namespace {

// As much of a KeyVersionRow as quotas need.
struct CountedVersion {
  Blob inode;
  bool counted = false;
  DFS_FIELDS(inode, counted)
};

}  // namespace

Result<void> add_version_use(VersionUse& use, std::string_view key, std::string_view row,
                             int sign) {
  DFS_VALUE(const CountedVersion version, decode<CountedVersion>(row));
  if (!version.counted) return {};
  DFS_VALUE(const InodeRow inode, decode<InodeRow>(version.inode.bytes));
  Usage& sum = use[{read_u64(key, 1), inode.uid}];
  sum.bytes += sign * usage_of(inode).bytes;
  sum.files += sign;
  return {};
}

Result<void> store_version_use(VersionedRows& rows, const VersionUse& changes) {
  for (const auto& [owner, more] : changes) {
    std::string key = keys::with_u64(keys::kVersionUse, owner.first);
    append_u64(key, owner.second);
    DFS_VALUE(const auto known, rows.get<VersionUseRow>(key));
    VersionUseRow sum = known.value_or(VersionUseRow());
    sum.bytes += more.bytes;
    sum.files += more.files;
    sum.files == 0 ? rows.erase<VersionUseRow>(key) : rows.put(key, sum);
  }
  return {};
}

Result<Usage> version_use_in(Rows& rows, const std::string& quota) {
  DFS_VALUE(const auto found, rows.first_keys({keys::kVersionUse}, SIZE_MAX));
  Usage all;
  for (const std::string& key : found) {
    const auto uid = static_cast<uint32_t>(read_u64(key, 1 + sizeof(Ino)));
    DFS_VALUE(const std::vector<Ino> above, quotas_above(rows, read_u64(key, 1)));
    const auto is_it = [&](Ino directory) { return keys::quota_of_directory(directory) == quota; };
    if (keys::quota_of_user(uid) != quota && std::ranges::none_of(above, is_it)) continue;
    DFS_VALUE(const VersionUseRow sum, rows.require<VersionUseRow>(key));
    all.bytes += sum.bytes;
    all.files += sum.files;
  }
  return all;
}

}  // namespace dfs
