#include "actors/monitor/secrets/operations.h"

namespace dfs {

namespace {

// A thief of the former sealing key has the keys of the pools too.
Result<void> renew_pool_keys(VersionedRows& rows, std::vector<KeptKey> fresh) {
  const std::string prefix = keys::pool("");
  DFS_VALUE(const auto names, rows.first_keys(prefix, SIZE_MAX));
  for (const std::string& name : names) {
    DFS_VALUE(const PoolRow pool, rows.require<PoolRow>(name));
    if (pool.key == 0) continue;
    if (fresh.empty()) return {Code::conflict, "a pool has become encrypted meanwhile"};
    DFS_CHECK(rotate_pool_key(rows, {name.substr(prefix.size()), fresh.back()}));
    fresh.pop_back();
  }
  return {};
}

}  // namespace

Result<Done> use_sealing_key(VersionedRows& rows, const UseSealingKey& command) {
  DFS_VALUE(const auto before, rows.get<SealingRow>(keys::kSealing));
  SealingRow row = before.value_or(SealingRow());
  if (row.id == command.id) return Done{};
  if (row.find_retired(command.id) != nullptr) {
    return Error{Code::invalid, "a later change has replaced this sealing key"};
  }
  DFS_CHECK(renew_pool_keys(rows, command.pool_keys));
  std::vector<std::string> ended = command.others;
  if (before) ended.push_back(before->id);
  for (const std::string& id : ended) {
    if (row.find_retired(id) == nullptr) row.retired.push_back({id, command.cluster_key});
  }
  row.id = command.id;
  rows.put(keys::kSealing, std::move(row));
  rows.note("sealing-key-changed", {{"key", command.id}, {"by", command.by}});
  return Done{};
}

}  // namespace dfs
