#include "actors/monitor/mounts/renamed_users.h"

#include "actors/monitor/mounts/mount_sessions.h"
#include "actors/monitor/mounts/nameless.h"
#include "actors/monitor/mounts/streams.h"
#include "actors/monitor/tree/policy_principals.h"

namespace dfs {

namespace {

using UserRenames = std::vector<UserRename>;

// These return whether the row has changed.
template <class Row>
bool take_new_name(Row& row, const UserRenames& renames) {
  const auto found = std::ranges::find(renames, row.user, &UserRename::former_name);
  if (found != renames.end()) row.user = found->name;
  return found != renames.end();
}

bool take_new_name(NamelessRow& row, const UserRenames& renames) {
  bool has_changed = false;
  for (NamelessHolder& holder : row.holders) has_changed |= take_new_name(holder, renames);
  return has_changed;
}

template <class Row>
Result<void> rename_in_all(Rows& rows, char kind, const UserRenames& renames, Batch& batch) {
  DFS_VALUE(const auto all, rows.first_keys(std::string(1, kind), SIZE_MAX));
  for (const std::string& key : all) {
    DFS_VALUE(Row row, rows.require<Row>(key));
    if (take_new_name(row, renames)) batch.put(key, encode_row(row));
  }
  return {};
}

}  // namespace

Result<void> follow_renamed_users(Table& table, const Batch& of_lock, Batch& batch) {
  Rows rows(table);
  DFS_VALUE(const UserRenames renames, renames_in(rows, of_lock));
  if (renames.empty()) return {};
  DFS_CHECK(rename_in_all<MountRow>(rows, keys::kMount, renames, batch));
  DFS_CHECK(rename_in_all<StreamRow>(rows, keys::kStream, renames, batch));
  return rename_in_all<NamelessRow>(rows, keys::kNameless, renames, batch);
}

}  // namespace dfs
