#include "actors/accounts/machine/policy_machine.h"

#include <algorithm>
#include <set>

#include "actors/accounts/machine/operations.h"
#include "actors/accounts/machine/policy_reads.h"

namespace dfs::lock {

namespace {

Result<void> raise_holders_version(PendingRows& rows) {
  DFS_VALUE(auto all, row_or_default<AllPoliciesRow>(rows, keys::kAllPolicies));
  all.holders_version = rows.index();
  rows.put(keys::kAllPolicies, all);
  return {};
}

Result<void> count_policy_row(PendingRows& rows, uint32_t AllPoliciesRow::*count, bool adds,
                              size_t most, const char* what) {
  DFS_VALUE(auto all, row_or_default<AllPoliciesRow>(rows, keys::kAllPolicies));
  if (adds && all.*count >= most) {
    return {Code::no_space, "there are " + std::to_string(most) + " " + what + "; remove one"};
  }
  all.*count += adds ? 1 : -1;
  rows.put(keys::kAllPolicies, all);
  return {};
}

// A policy may deny. So its removal must not open something unseen.
Result<void> check_nobody_holds(PendingRows& rows, const std::string& name) {
  const std::string prefix(keys::kPolicyHolders);
  std::string found;
  DFS_CHECK(rows.scan(prefix, after_prefix(prefix), [&](auto key, auto value) {
    const auto row = decode<PolicyHolderRow>(value);
    if (!row || std::ranges::contains(row->policies, name)) found = key;
    return found.empty();
  }));
  if (found.empty()) return {};
  DFS_VALUE(const PolicyHolder holder, holder_view(rows, found, {}));
  return {Code::conflict, "the " + holder.kind + " " + holder.name + " holds the policy " + name +
                              "; detach it first"};
}

Result<std::string> id_of_holder(PendingRows& rows, const ChangeHolder& change) {
  if (change.kind == kSourceHolder) return change.name;
  if (change.kind == kDnHolder) return normal_dn(change.name);
  if (change.kind == kUserHolder) {
    DFS_VALUE(const UserRow user, existing_user(rows, normal_user(change.name)));
    return std::to_string(user.uid);
  }
  DFS_VALUE(const auto group, rows.get<UserGroupRow>(keys::user_group(change.name)));
  if (group) return std::to_string(group->gid);
  return Error{Code::not_found,
               "there is no group " + change.name + "; dfsctl group list shows them"};
}

Result<PolicyHolderRow> changed_holder(Rows& rows, PolicyHolderRow row,
                                       const ChangeHolder& change) {
  std::set<std::string> names(change.attach.begin(), change.attach.end());
  for (const std::string& name : names) DFS_CHECK(named_policy(rows, name));
  if (!change.replace) names.insert(row.policies.begin(), row.policies.end());
  for (const std::string& name : change.detach) {
    DFS_CHECK(named_policy(rows, name));
    names.erase(name);
  }
  if (names.size() > kPoliciesOfHolderMax) {
    return Error{Code::no_space, "a holder has at most 64 policies; detach one"};
  }
  row.policies.assign(names.begin(), names.end());
  if (!change.only.empty()) row.only = change.only == "yes";
  if (!change.username.empty()) row.username = change.username;
  return row;
}

void note_holder(PendingRows& rows, const KeepHolder& command, const PolicyHolderRow& row) {
  std::string names;
  for (const std::string& name : row.policies) names += (names.empty() ? "" : ",") + name;
  // The field `source` is the address of the administrator.
  const std::string kind = command.change.kind == kSourceHolder ? "users_of" : command.change.kind;
  std::map<std::string, std::string> fields = {{kind, command.change.name},
                                               {"policies", names},
                                               {"only", row.only ? "yes" : "no"},
                                               {"by", command.origin.user},
                                               {"source", command.origin.source}};
  if (!row.username.empty()) fields["username"] = row.username;
  rows.note("policy-holder-set", std::move(fields));
}

Result<void> erase_policy_row(PendingRows& rows, const std::string& key) {
  DFS_VALUE(const auto row, rows.get<MarkRow>(key));
  if (row) rows.erase(key);
  return {};
}

}  // namespace

Result<PoliciesChanged> keep_policy(PendingRows& rows, const KeepPolicy& command) {
  const auto& [name, text] = command.change;
  DFS_VALUE(const auto before, rows.get<PolicyRow>(keys::policy(name)));
  if (text.empty() && !before) {
    DFS_CHECK(named_policy(rows, name));
    return Error{Code::invalid, "the policy " + name + " is built in; detach it from its holders"};
  }
  if (before && before->text == text) return PoliciesChanged{rows.receipt()};
  if (text.empty() || !before) {
    DFS_CHECK(
        count_policy_row(rows, &AllPoliciesRow::policies, !before, kNamedPoliciesMax, "policies"));
  }
  if (text.empty()) {
    if (!is_built_in_policy(name)) DFS_CHECK(check_nobody_holds(rows, name));
    rows.erase(keys::policy(name));
  } else {
    rows.put(keys::policy(name), PolicyRow{text});
  }
  DFS_CHECK(recheck_holders(rows));  // a claim may name it
  rows.note(text.empty() ? "policy-removed" : "policy-set",
            {{"name", name}, {"by", command.origin.user}, {"source", command.origin.source}});
  return PoliciesChanged{rows.receipt()};
}

Result<PoliciesChanged> keep_holder(PendingRows& rows, const KeepHolder& command) {
  const ChangeHolder& change = command.change;
  DFS_VALUE(const std::string id, id_of_holder(rows, change));
  const std::string key = keys::policy_holder(change.kind, id);
  DFS_VALUE(const auto stored, rows.get<PolicyHolderRow>(key));
  const PolicyHolderRow before = stored.value_or(PolicyHolderRow());
  DFS_VALUE(const PolicyHolderRow row, changed_holder(rows, before, change));
  if (same(row, before)) return PoliciesChanged{rows.receipt()};
  const bool stays = row.only || !row.policies.empty() || !row.username.empty();
  if (change.kind == kDnHolder && stays != stored.has_value()) {
    DFS_CHECK(
        count_policy_row(rows, &AllPoliciesRow::dns, stays, kDnHoldersMax, "DNs with policies"));
  }
  stays ? rows.put(key, row) : rows.erase(key);
  if (!change.username.empty()) {
    rows.put(keys::username(change.username), UsernameRow{outside_number(id)});
  }
  DFS_CHECK(raise_holders_version(rows));
  note_holder(rows, command, row);
  return PoliciesChanged{rows.receipt()};
}

Result<void> take_told_policies(PendingRows& rows, const UserRow& user, const Person& person) {
  const std::string key = keys::told_policies(user.uid);
  DFS_VALUE(const auto before, row_or_default<ToldPoliciesRow>(rows, key));
  ToldPoliciesRow now = user.awaited ? ToldPoliciesRow() : before;
  if (person.knows_groups) now.places = person.places;
  if (!person.policies_unknown) now.policies = person.policies;
  for (const DirectoryPlace& place : person.places) {
    const std::string of_dn = keys::policy_holder(kDnHolder, place.dn);
    DFS_VALUE(auto holder, rows.get<PolicyHolderRow>(of_dn));
    if (!holder || !holder->entry.empty() || place.id.empty()) continue;
    holder->entry = place.id;
    rows.put(of_dn, *holder);
  }
  if (same(now, before)) return user.awaited ? recheck_holders(rows) : Result<void>();
  rows.put(key, now);
  return raise_holders_version(rows);
}

Result<void> recheck_holders(PendingRows& rows) {
  DFS_VALUE(const uint64_t version, holders_version(rows));
  return version == 0 ? Result<void>() : raise_holders_version(rows);
}

Result<void> keep_username(PendingRows& rows, const std::string& name, uint32_t uid) {
  DFS_VALUE(const uint64_t version, holders_version(rows));
  if (version == 0) return {};
  const std::string key = keys::policy_holder(kUserHolder, uid);
  DFS_VALUE(auto row, row_or_default<PolicyHolderRow>(rows, key));
  DFS_VALUE(row.username, username_of(rows, name, uid));
  if (row.username.empty()) return {};
  rows.put(key, row);
  rows.put(keys::username(row.username), UsernameRow{uid});
  return {};
}

Result<void> drop_user_policies(PendingRows& rows, const std::string& name, uint32_t uid) {
  DFS_CHECK(keep_username(rows, name, uid));
  DFS_CHECK(erase_policy_row(rows, keys::told_policies(uid)));
  return erase_policy_row(rows, keys::policy_holder(kUserHolder, uid));
}

Result<void> drop_group_policies(PendingRows& rows, uint32_t gid) {
  return erase_policy_row(rows, keys::policy_holder(kGroupHolder, gid));
}

}  // namespace dfs::lock
