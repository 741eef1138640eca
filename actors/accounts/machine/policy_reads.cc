#include "actors/accounts/machine/policy_reads.h"

#include <algorithm>
#include <map>

#include "actors/accounts/machine/operations.h"

namespace dfs::lock {

namespace {

// The result of a log entry depends on these names. So a further one needs a feature level.
const std::map<std::string, std::string>& built_in_policies() {
  static const std::map<std::string, std::string> texts = {
      {"readonly", R"({"Version": "2012-10-17", "Statement": [
  {"Effect": "Allow", "Resource": "arn:aws:s3:::*", "Action":
   ["s3:GetBucketLocation", "s3:GetObject", "s3:GetObjectVersion", "s3:ListAllMyBuckets"]}]})"},
      {"readwrite", R"({"Version": "2012-10-17", "Statement": [
  {"Effect": "Allow", "Resource": "arn:aws:s3:::*", "Action": "s3:*"}]})"},
      {"writeonly", R"({"Version": "2012-10-17", "Statement": [
  {"Effect": "Allow", "Resource": "arn:aws:s3:::*", "Action": "s3:PutObject"},
  {"Effect": "Allow", "Resource": "arn:aws:s3:::*", "Action": "s3:PutObjectTagging",
   "Condition": {"StringEquals": {"zdfs:Action": "s3:PutObject"}}}]})"}};
  return texts;
}

// What follows the prefix in the keys of a page, and in one more if there is one.
Result<std::vector<std::string>> page_of_policy_keys(Rows& rows, const std::string& prefix,
                                                     const std::string& after) {
  std::vector<std::string> names;
  DFS_CHECK(rows.scan(prefix + after + '\0', after_prefix(prefix), [&](auto key, auto) {
    names.emplace_back(key.substr(prefix.size()));
    return names.size() <= kListedPoliciesMax;
  }));
  return names;
}

class PolicyCollector {
 public:
  explicit PolicyCollector(Rows& rows) : rows_(rows) {}

  Result<HeldPolicies> collect(const UserRow& user) {
    DFS_CHECK(add_holder(keys::policy_holder(kUserHolder, user.uid)));
    DFS_CHECK(add_holder(keys::policy_holder(kGroupHolder, user.gid)));
    for (const uint32_t gid : user.groups) {
      DFS_CHECK(add_holder(keys::policy_holder(kGroupHolder, gid)));
    }
    if (user.source.empty()) return held_;
    DFS_CHECK(add_holder(keys::policy_holder(kSourceHolder, user.source)));
    if (user.awaited) return held_;  // all that was told is about another person
    DFS_VALUE(const auto said,
              row_or_default<ToldPoliciesRow>(rows_, keys::told_policies(user.uid)));
    for (const DirectoryPlace& place : said.places) {
      DFS_CHECK(add_holder(keys::policy_holder(kDnHolder, place.dn), place));
    }
    DFS_CHECK(add_policies(said.policies, "claim"));
    return held_;
  }

 private:
  Result<void> add_holder(const std::string& key, const DirectoryPlace& place = {}) {
    DFS_VALUE(const auto row, rows_.get<PolicyHolderRow>(key));
    if (!row || !row->is_for(place)) return {};
    held_.only |= row->only;
    DFS_VALUE(const PolicyHolder holder, holder_view(rows_, key, *row));
    return add_policies(row->policies, holder.kind + " " + holder.name);
  }

  Result<void> add_policies(const std::vector<std::string>& names, const std::string& through) {
    for (const std::string& name : names) {
      if (std::ranges::contains(held_.policies, name, &HeldPolicy::name)) continue;
      Result<NamedPolicy> policy = named_policy(rows_, name);
      if (policy.code() == Code::not_found) continue;  // a claim may name any
      if (!policy) return policy.error();
      bytes_ += name.size() + policy->text.size() + through.size();
      if (bytes_ > kHeldPolicyBytesMax) {
        return {
            Code::too_large,
            "the policies of the user have more than 512 KiB; an administrator must detach some"};
      }
      held_.policies.push_back({name, std::move(policy->text), through});
    }
    return {};
  }

  Rows& rows_;
  HeldPolicies held_;
  size_t bytes_ = 0;
};

}  // namespace

bool is_built_in_policy(const std::string& name) {
  return built_in_policies().contains(name);
}

Result<NamedPolicy> named_policy(Rows& rows, const std::string& name) {
  DFS_VALUE(auto row, rows.get<PolicyRow>(keys::policy(name)));
  if (row) return NamedPolicy{name, std::move(row->text)};
  if (is_built_in_policy(name)) return NamedPolicy{name, built_in_policies().at(name), true};
  return Error{Code::not_found, "there is no policy " + name + "; dfsctl policy list shows them"};
}

Result<PolicyList> list_policies(Rows& rows, const ListPolicies& request) {
  PolicyList list;
  if (!request.name.empty()) {
    DFS_VALUE(list.policies.emplace_back(), named_policy(rows, request.name));
    return list;
  }
  DFS_VALUE(const auto stored, page_of_policy_keys(rows, keys::policy(""), request.after));
  std::map<std::string, bool> is_built_in;
  for (const std::string& name : stored) is_built_in.emplace(name, false);
  for (const auto& [name, text] : built_in_policies()) {
    if (name > request.after) is_built_in.emplace(name, true);
  }
  for (const auto& [name, built_in] : is_built_in) list.policies.push_back({name, "", built_in});
  list.more = list.policies.size() > kListedPoliciesMax;
  if (list.more) list.policies.resize(kListedPoliciesMax);
  return list;
}

Result<HolderList> list_holders(Rows& rows, const ListHolders& request) {
  const std::string prefix(keys::kPolicyHolders);
  DFS_VALUE(auto ids, page_of_policy_keys(rows, prefix, request.after));
  HolderList list;
  if (ids.size() > kListedPoliciesMax) {
    ids.pop_back();
    list.next = ids.back();
  }
  for (const std::string& id : ids) {
    DFS_VALUE(const auto row, rows.require<PolicyHolderRow>(prefix + id));
    DFS_VALUE(list.holders.emplace_back(), holder_view(rows, prefix + id, row));
  }
  return list;
}

Result<PolicyHolder> holder_view(Rows& rows, std::string_view key, const PolicyHolderRow& row) {
  const std::string id(key.substr(keys::kPolicyHolders.size()));
  PolicyHolder holder{kind_of_id(id), value_of_id(id), row.policies, row.only, row.username};
  if (holder.kind == kGroupHolder) {
    DFS_VALUE(holder.name, name_of_group(rows, outside_number(holder.name)));
  } else if (holder.kind == kUserHolder) {
    DFS_VALUE(const auto number, rows.require<UidRow>(keys::uid(outside_number(holder.name))));
    holder.name = number.user;
  }
  return holder;
}

Result<uint64_t> holders_version(Rows& rows) {
  DFS_VALUE(const auto all, row_or_default<AllPoliciesRow>(rows, keys::kAllPolicies));
  return all.holders_version;
}

Result<std::string> username_of(Rows& rows, const std::string& name, uint32_t uid) {
  DFS_VALUE(const auto own, rows.get<PolicyHolderRow>(keys::policy_holder(kUserHolder, uid)));
  if (own && !own->username.empty()) return own->username;
  DFS_VALUE(const auto taken, rows.get<UsernameRow>(keys::username(name)));
  return taken && taken->uid != uid ? std::string() : name;
}

Result<HeldPolicies> held_policies(Rows& rows, const GetHeldPolicies& request) {
  const std::string name = normal_user(request.user);
  DFS_VALUE(const auto user, rows.get<UserRow>(keys::user(name)));
  if (!user) return Error{Code::not_found, "there is no user " + name};
  DFS_VALUE(HeldPolicies held, PolicyCollector(rows).collect(*user));
  DFS_VALUE(held.username, username_of(rows, name, user->uid));
  return held;
}

Result<std::vector<DirectoryPlace>> holding_places(Rows& rows, const Person& person) {
  std::vector<DirectoryPlace> holding;
  DFS_VALUE(const auto all, row_or_default<AllPoliciesRow>(rows, keys::kAllPolicies));
  if (all.dns == 0 || person.dn.empty()) return holding;
  std::map<std::string, std::string> ids = {{normal_dn(person.dn), person.subject}};
  for (const OutsideGroup& group : person.groups) {
    if (!group.by_number) ids.emplace(normal_dn(value_of_id(group.place)), group.id);
  }
  for (const auto& [dn, id] : ids) {
    DFS_VALUE(const auto row, rows.get<PolicyHolderRow>(keys::policy_holder(kDnHolder, dn)));
    if (row) holding.push_back({dn, id});
  }
  return holding;
}

}  // namespace dfs::lock
