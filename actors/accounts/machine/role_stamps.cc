#include "actors/accounts/machine/role_stamps.h"

#include <algorithm>

#include "actors/accounts/machine/rows.h"
#include "actors/accounts/machine/settings_machine.h"

namespace dfs::lock {

namespace {

constexpr const char* kOwnRolesKey = "all-own-roles";

struct StampRow {
  LogIndex stamp = 0;
  DFS_FIELDS(stamp)
};

std::string role_stamp_key(const std::string& name) {
  return "all-stamps/role/" + name;
}

std::string user_stamp_key(uint32_t uid) {
  return "all-stamps/uid/" + std::to_string(uid);
}

Result<LogIndex> stamp_under(Rows& rows, const std::string& key) {
  DFS_VALUE(const auto row, rows.get<StampRow>(key));
  return row.value_or(StampRow()).stamp;
}

// Each is NAME=RULE.
std::vector<std::string> role_rules_in(const std::vector<StoredSetting>& settings) {
  const auto found = std::ranges::find(settings, "sts-role", &StoredSetting::name);
  if (found == settings.end()) return {};
  const Result<SettingValue> value = decode<SettingValue>(found->value.bytes);
  return value ? value->values : std::vector<std::string>();
}

// A rule that comes counts too, because an earlier release may have removed it.
Result<void> add_changed_roles(Rows& rows, const std::string& row, std::vector<std::string>& keys) {
  DFS_VALUE(const std::vector<StoredSetting> stored, stored_settings(rows));
  DFS_VALUE(const SettingsRow next, decode<SettingsRow>(row));
  std::vector<std::string> before = role_rules_in(stored);
  std::vector<std::string> after = role_rules_in(next.settings);
  std::ranges::sort(before);
  std::ranges::sort(after);
  std::vector<std::string> changed;
  std::ranges::set_symmetric_difference(before, after, std::back_inserter(changed));
  for (const auto& rule : changed) keys.push_back(role_stamp_key(rule.substr(0, rule.find('='))));
  return {};
}

Result<bool> gets_new_name(const UserRow& before, const Batch& changes) {
  for (const auto& [key, value] : changes.changes()) {
    if (key[0] != keys::kUser || !value) continue;
    DFS_VALUE(const UserRow now, decode<UserRow>(*value));
    if (now.uid == before.uid) return true;
  }
  return false;
}

Result<void> add_ended_user(Rows& rows, const std::string& key,
                            const std::optional<std::string>& row, const Batch& changes,
                            std::vector<std::string>& stamped) {
  DFS_VALUE(const auto before, rows.get<UserRow>(key));
  if (!before) return {};
  bool goes_on = false;
  if (row) {
    DFS_VALUE(const UserRow now, decode<UserRow>(*row));
    goes_on = now.locked == before->locked && now.left == before->left;
  } else {
    DFS_VALUE(goes_on, gets_new_name(*before, changes));
  }
  if (!goes_on) stamped.push_back(user_stamp_key(before->uid));
  return {};
}

}  // namespace

Result<RoleDigests> kept_own_roles(Rows& rows) {
  DFS_VALUE(const auto row, rows.get<KeepOwnRoles>(kOwnRolesKey));
  return row.value_or(KeepOwnRoles()).roles;
}

Result<Noted> keep_own_roles(PendingRows& rows, const KeepOwnRoles& command) {
  DFS_VALUE(const RoleDigests before, kept_own_roles(rows));
  for (const auto& [name, digest] : before) {
    const auto now = command.roles.find(name);
    if (now != command.roles.end() && now->second == digest) continue;
    rows.put(role_stamp_key(name), StampRow{rows.index()});
  }
  rows.put(kOwnRolesKey, command);
  return Noted();
}

Result<LogIndex> stamp_of_role(Rows& rows, const std::string& name) {
  return stamp_under(rows, role_stamp_key(name));
}

Result<LogIndex> stamp_of_user(Rows& rows, uint32_t uid) {
  return stamp_under(rows, user_stamp_key(uid));
}

Result<void> stamp_ended_roles(Table& accounts, LogIndex index, Batch& changes) {
  Rows rows(accounts);
  std::vector<std::string> stamped;
  for (const auto& [key, value] : changes.changes()) {
    if (key[0] == keys::kUser) DFS_CHECK(add_ended_user(rows, key, value, changes, stamped));
    if (key == kSettingsKey && value) DFS_CHECK(add_changed_roles(rows, *value, stamped));
  }
  for (const std::string& key : stamped) changes.put(key, encode_row(StampRow{index}));
  return {};
}

}  // namespace dfs::lock
