#include "actors/monitor/tree/policy_principals.h"

#include <map>
#include <optional>

#include "actors/accounts/machine/rows.h"
#include "actors/monitor/tree/bucket_rows.h"
#include "actors/monitor/tree/former_homes.h"
#include "messages/doors/principals.h"
#include "messages/users.h"

namespace dfs {

namespace {

// The ids that a name may mean. A good name has one.
using Meanings = std::vector<uint32_t>;

class PrincipalFinder {
 public:
  explicit PrincipalFinder(Rows& rows) : rows_(rows) {}

  // A number also means a removed user or group. Nobody gets that number again.
  Result<Meanings> find(const Principal& principal) {
    const std::optional<uint32_t> number = id_as_name(principal);
    DFS_VALUE(const bool is_given,
              number ? is_given_out(*number, principal.is_group()) : Result<bool>(false));
    if (is_given && principal.kind == PrincipalKind::account) return Meanings{*number};
    DFS_VALUE(Meanings named,
              principal.is_group() ? groups_named(principal.name) : users_named(principal.name));
    if (is_given && named != Meanings{*number}) named.push_back(*number);
    return named;
  }

 private:
  Result<bool> is_given_out(uint32_t number, bool to_group) {
    DFS_VALUE(const auto user, rows_.get<lock::UidRow>(kLockRows + lock::keys::uid(number)));
    DFS_VALUE(const auto group, rows_.get<lock::GidRow>(kLockRows + lock::keys::gid(number)));
    if (!to_group) return user.has_value();
    return group || (user && !user->without_group);
  }

  // The private group of a user has the name and the number of that user.
  Result<Meanings> groups_named(const std::string& name) {
    DFS_VALUE(const auto group,
              rows_.get<lock::UserGroupRow>(kLockRows + lock::keys::user_group(name)));
    if (group) return Meanings{group->gid};
    DFS_VALUE(const Meanings users, users_named(name));
    Meanings found;
    for (const uint32_t uid : users) {
      // The uid of an outside user may be the gid of any group.
      DFS_VALUE(const auto number, rows_.require<lock::UidRow>(kLockRows + lock::keys::uid(uid)));
      if (!number.without_group) found.push_back(uid);
    }
    return found;
  }

  // Two local users may differ only in the case of their letters. Then the exact name decides.
  Result<Meanings> users_named(const std::string& name) {
    DFS_VALUE(const auto exact, rows_.get<lock::UserRow>(key_of(normal_user(name))));
    if (exact) return Meanings{exact->uid};
    DFS_CHECK(learn_names());
    Meanings found;
    for (const std::string& alike : (*by_folded_name_)[folded_name(name)]) {
      DFS_VALUE(const auto user, rows_.require<lock::UserRow>(key_of(alike)));
      found.push_back(user.uid);
    }
    return found;
  }

  Result<void> learn_names() {
    if (by_folded_name_) return {};
    by_folded_name_.emplace();
    const std::string prefix = key_of("");
    return rows_.scan(prefix, after_prefix(prefix), [&](std::string_view key, auto) {
      const std::string name(key.substr(prefix.size()));
      (*by_folded_name_)[folded_name(name)].push_back(name);
      return true;
    });
  }

  static std::string key_of(const std::string& user) { return kLockRows + lock::keys::user(user); }

  Rows& rows_;
  std::optional<std::map<std::string, std::vector<std::string>>> by_folded_name_;
};

// A policy from another store may let one of its accounts in. That opens nothing here.
bool is_foreign_account(const Mention& mention) {
  return mention.is_allowed && mention.principal.kind == PrincipalKind::account &&
         !id_as_name(mention.principal);
}

Error unclear_principal(const Principal& principal, const Meanings& meanings) {
  const std::string kind = principal.is_group() ? "group" : "user";
  const std::string why =
      meanings.empty()
          ? "there is no such " + kind + "; see dfsctl " + kind + " list"
          : "that fits several " + kind + "s; write the exact name, or " + "arn:aws:iam::UID:root";
  return {Code::invalid,
          "the policy names " + shown(principal.name) + ", but " + why,
          {{"s3", "MalformedPolicy"}}};
}

enum class Unclear : uint8_t { is_refused, means_nobody };

Result<void> bind_policy(PrincipalFinder& finder, int64_t now_ms, Unclear unclear,
                         BucketDocuments& documents) {
  documents.erase(document::kPrincipals);
  const auto policy = documents.find(document::kPolicy);
  if (policy == documents.end()) return {};
  BoundPrincipals bound{{}, now_ms};
  for (const Mention& mention : mentions_in(policy->second)) {
    DFS_VALUE(const Meanings meanings, finder.find(mention.principal));
    if (meanings.size() == 1) {
      bound.ids[mention.principal.arn()] = std::to_string(meanings.front());
    } else if (unclear == Unclear::is_refused &&
               !(meanings.empty() && is_foreign_account(mention))) {
      return unclear_principal(mention.principal, meanings);
    }
  }
  documents[document::kPrincipals] = encode_row(bound);
  return {};
}

Result<int64_t> taken_over_ms(Rows& rows, uint32_t uid, const std::string& name) {
  bool had_another = false;
  const std::string prefix = kLockRows + std::string(1, lock::keys::kUid);
  DFS_CHECK(rows.scan(prefix, after_prefix(prefix), [&](std::string_view key, auto value) {
    const auto holder = decode<lock::UidRow>(value);
    had_another = holder && holder->user == name && read_u32(key, prefix.size()) != uid;
    return !had_another;
  }));
  if (!had_another) return int64_t{0};
  DFS_VALUE(const auto user, rows.get<lock::UserRow>(kLockRows + lock::keys::user(name)));
  return user && user->uid == uid ? user->created_ms : int64_t{INT64_MAX};
}

}  // namespace

Result<std::vector<UserRename>> renames_in(Rows& rows, const Batch& of_lock) {
  std::vector<UserRename> renames;
  for (const auto& [key, value] : of_lock.changes()) {
    if (key[0] != lock::keys::kUid || !value) continue;
    DFS_VALUE(const auto before, rows.get<lock::UidRow>(kLockRows + key));
    DFS_VALUE(const lock::UidRow now, decode<lock::UidRow>(*value));
    if (!before || before->user == now.user) continue;
    UserRename& renamed =
        renames.emplace_back(UserRename{read_u32(key, 1), before->user, now.user});
    DFS_VALUE(renamed.taken_over_ms, taken_over_ms(rows, renamed.uid, renamed.former_name));
  }
  return renames;
}

Result<void> keep_former_names(Table& table, const Batch& of_lock, Batch& batch) {
  Rows rows(table);
  DFS_VALUE(const std::vector<UserRename> renames, renames_in(rows, of_lock));
  if (renames.empty()) return {};
  DFS_VALUE(const auto all, rows.first_keys(std::string(1, keys::kBucket), SIZE_MAX));
  for (const std::string& key : all) {
    DFS_VALUE(BucketRow row, rows.require<BucketRow>(key));
    const auto ids = row.documents.find(document::kPrincipals);
    if (ids == row.documents.end()) continue;
    if (!has_user_name_variable(row.documents[document::kPolicy])) continue;
    DFS_VALUE(BoundPrincipals bound, decode<BoundPrincipals>(ids->second));
    for (const UserRename& renamed : renames) {
      const bool has_no_keys = renamed.taken_over_ms > bound.bound_ms;
      bound.note_rename(renamed.uid, has_no_keys ? "" : renamed.former_name);
    }
    ids->second = encode_row(bound);
    batch.put(key, encode_row(row));
  }
  return {};
}

Result<void> bind_new_policy(VersionedRows& rows, BucketDocuments& documents) {
  if (rows.level() < kServersLevel) return {};
  PrincipalFinder finder(rows);
  return bind_policy(finder, rows.time_ms(), Unclear::is_refused, documents);
}

Result<void> bind_stored_policies(VersionedRows& rows) {
  PrincipalFinder finder(rows);
  DFS_VALUE(const auto all, rows.first_keys(std::string(1, keys::kBucket), SIZE_MAX));
  for (const std::string& key : all) {
    DFS_VALUE(BucketRow row, rows.require<BucketRow>(key));
    if (!row.documents.contains(document::kPolicy)) continue;
    DFS_CHECK(bind_policy(finder, rows.time_ms(), Unclear::means_nobody, row.documents));
    rows.put(key, std::move(row));
  }
  return {};
}

}  // namespace dfs
