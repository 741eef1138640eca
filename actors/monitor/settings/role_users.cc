#include "actors/monitor/settings/role_users.h"

#include <sstream>

#include "actors/accounts/machine/rows.h"
#include "messages/users.h"

namespace dfs {

namespace {

// Of the word NAME=VALUE in a rule; empty if there is none.
std::string value_in_rule(const std::string& rule, const std::string& name) {
  std::istringstream stream(rule);
  for (std::string word; stream >> word;) {
    if (word.starts_with(name + "=")) return word.substr(name.size() + 1);
  }
  return {};
}

// The check of the setting refuses what is no rule.
Result<void> bind_role_user(Rows& accounts, std::string& entry) {
  const auto refusal = [](const std::string& why) {
    return Result<void>(Code::usage, "sts-role: " + why);
  };
  if (entry.contains(',')) {
    return refusal("a rule has no comma; write ? for it, or give the setting once for each role");
  }
  const std::string rule = entry.substr(entry.find('=') + 1);
  const std::string name = normal_user(value_in_rule(rule, "user"));
  if (name.empty()) return {};
  DFS_VALUE(const auto user, accounts.get<lock::UserRow>(lock::keys::user(name)));
  if (!user) {
    return refusal("there is no user " + name + "; add one with: dfsctl user add --service");
  }
  const std::string uid = std::to_string(user->uid);
  const std::string given = value_in_rule(rule, "uid");
  if (given.empty()) entry += " uid=" + uid;
  if (given.empty() || given == uid) return {};
  return refusal("the user " + name + " has the uid " + uid + "; leave out uid=" + given);
}

}  // namespace

Result<void> bind_role_users(Rows& accounts, std::vector<SettingChange>& changes) {
  for (SettingChange& change : changes) {
    if (change.name != "sts-role" || change.unset) continue;
    for (std::string& entry : change.values) DFS_CHECK(bind_role_user(accounts, entry));
  }
  return {};
}

}  // namespace dfs
