#include "actors/monitor/mounts/renamed_users.h"

#include "actors/accounts/machine/rows.h"
#include "actors/monitor/mounts/mount_sessions.h"
#include "actors/monitor/mounts/nameless.h"
#include "actors/monitor/mounts/streams.h"
#include "actors/monitor/tree/former_homes.h"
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

Result<void> add_removed_users(Rows& rows, const Batch& of_lock, UserRenames& renames) {
  for (const auto& [key, value] : of_lock.changes()) {
    if (key[0] != lock::keys::kUser || value) continue;
    DFS_VALUE(const auto user, rows.get<lock::UserRow>(kLockRows + key));
    if (!user || std::ranges::contains(renames, user->uid, &UserRename::uid)) continue;
    const std::string name = key.substr(1);
    renames.push_back({user->uid, name, name + "~" + std::to_string(user->uid)});
  }
  return {};
}

}  // namespace

Result<void> follow_renamed_users(Table& table, lock::LockMachine& locks, Batch& of_lock,
                                  Batch& batch) {
  Rows rows(table);
  DFS_VALUE(UserRenames renames, renames_in(rows, of_lock));
  DFS_CHECK(add_removed_users(rows, of_lock, renames));
  if (renames.empty()) return {};
  DFS_CHECK(rename_in_all<MountRow>(rows, keys::kMount, renames, batch));
  DFS_CHECK(rename_in_all<StreamRow>(rows, keys::kStream, renames, batch));
  DFS_CHECK(rename_in_all<NamelessRow>(rows, keys::kNameless, renames, batch));
  for (const UserRename& each : renames) locks.rename_user(each.former_name, each.name, of_lock);
  return {};
}

}  // namespace dfs
