#include "actors/gateway/s3/policies/intent.h"

#include <algorithm>

#include "actors/gateway/http/text.h"

namespace dfs::gateway::s3 {

namespace {

std::string for_version(std::string action) {
  const bool has_two_names = is_among(action, "GetObject DeleteObject") ||
                             action.ends_with("ObjectTagging") || action.ends_with("ObjectAcl");
  if (has_two_names) action.insert(action.find("Object") + 6, "Version");
  return action;
}

bool grants_to_others(const WantedAcl& acl) {
  return std::ranges::any_of(
      acl.grants, [&](const Grant& grant) { return whole_number(grant.grantee) != acl.owner; });
}

Grants without_owner(const WantedAcl& acl) {
  Grants others = acl.grants;
  std::erase(others, private_grants(acl.owner).front());
  return others;
}

// A list of grants is the canned ACL that gives the same, and implies those that give less.
Fact canned_fact(const WantedAcl& acl) {
  const Grants others = without_owner(acl);
  Fact fact = acl.canned.empty() ? "custom" : acl.canned;
  for (const char* name : {"private", "public-read", "public-read-write", "authenticated-read"}) {
    const Grants canned = without_owner({*canned_grants(name, acl.owner), acl.owner});
    if (acl.canned.empty() && std::ranges::is_permutation(others, canned)) fact = name;
  }
  if (has_permission(others, "READ", std::nullopt)) fact.implied.emplace_back("public-read");
  if (has_permission(others, "WRITE", std::nullopt)) fact.implied.emplace_back("public-read-write");
  const auto lets_users_read = [](const Grant& grant) {
    return grant.grantee == kAllUsers && is_among(grant.permission, "READ FULL_CONTROL");
  };
  if (std::ranges::any_of(others, lets_users_read)) fact.implied.emplace_back("authenticated-read");
  return fact;
}

void add_grant_facts(Facts& facts, const WantedAcl& acl) {
  for (const Grant& grant : acl.names_owner ? acl.grants : without_owner(acl)) {
    const char* const group = uri_of_group(grant.grantee);
    const std::string grantee = group ? std::string("uri=") + group : "id=" + grant.grantee;
    for (const std::string_view permission : items_of(kPermissions, ' ')) {
      if (grant.permission != permission && grant.permission != kFullControl) continue;
      Fact& fact = facts["s3:" + header_of_permission(permission)];
      (grant.permission == permission ? fact.values : fact.implied).push_back(grantee);
      fact.is_named = !fact.values.empty();
    }
  }
}

void add_lock_facts(Facts& facts, const Intent& intent, int64_t now_ms) {
  const ObjectLock& lock = intent.lock;
  if (intent.sets_legal_hold) facts["s3:object-lock-legal-hold"] = lock.legal_hold ? "ON" : "OFF";
  if (lock.mode == RetentionMode::none) return;
  const int64_t days = (std::max<int64_t>(lock.until_ms - now_ms, 0) + kDayMs - 1) / kDayMs;
  facts["s3:object-lock-mode"] = mode_word(lock.mode);
  facts["s3:object-lock-retain-until-date"] = iso_time(lock.until_ms);
  facts["s3:object-lock-remaining-retention-days"] = std::to_string(days);
}

}  // namespace

const char* mode_word(RetentionMode mode) {
  return mode == RetentionMode::compliance ? "COMPLIANCE" : "GOVERNANCE";
}

Actions actions_of(const std::string& action, bool names_version, const Intent& intent) {
  Actions actions{{names_version ? for_version(action) : action}};
  const auto imply = [&](const std::string& plain) {
    actions.implied.push_back(plain);
    if (names_version) actions.implied.push_back(for_version(plain));
  };
  if (actions.needed.front() != action) actions.implied.push_back(action);
  if (intent.reads_tags) imply("GetObjectTagging");
  if (action == "PutObjectTagging" && intent.tags && intent.tags->empty()) {
    imply("DeleteObjectTagging");
  }
  const auto need = [&](bool is_done, const char* more) {
    if (is_done) actions.needed.emplace_back(more);
  };
  const bool shares = intent.acl && grants_to_others(*intent.acl);
  need(intent.bypasses_governance, "BypassGovernanceRetention");
  if (action == "CreateBucket") {
    need(shares, "PutBucketAcl");
    need(intent.tags && !intent.tags->empty(), "PutBucketTagging");
    need(intent.locks_bucket, "PutBucketObjectLockConfiguration");
  } else if (action == "PutObject") {
    need(shares, "PutObjectAcl");
    need(intent.tags && !intent.tags->empty(), "PutObjectTagging");
    need(intent.lock.mode != RetentionMode::none, "PutObjectRetention");
    need(intent.lock.legal_hold, "PutObjectLegalHold");
  }
  return actions;
}

void add_facts(Facts& facts, const Intent& intent, int64_t now_ms) {
  for (const auto& [name, value] : intent.tags.value_or(Tags())) {
    facts[std::string(kRequestTagFacts) + name] = value;
    facts["s3:requestobjecttagkeys"].values.push_back(name);
  }
  if (intent.acl) {
    facts["s3:x-amz-acl"] = canned_fact(*intent.acl);
    add_grant_facts(facts, *intent.acl);
  }
  add_lock_facts(facts, intent, now_ms);
  if (const auto& named = intent.storage_class) {
    Fact& fact = facts[kClassFact];
    fact = named->empty() ? Fact::by_default(kStandardClass) : Fact(storage_class_of(*named));
    if (intent.class_lacks_pool) fact.implied.emplace_back(kStandardClass);
  }
  const auto add = [&](const char* key, const std::string& value) {
    if (!value.empty()) facts[key] = value;
  };
  add("s3:x-amz-server-side-encryption", intent.cipher);
  add("s3:x-amz-server-side-encryption-customer-algorithm", intent.customer_cipher);
  add("s3:x-amz-copy-source", intent.source);
  if (const auto& named = intent.metadata_directive) {
    facts["s3:x-amz-metadata-directive"] = named->empty() ? Fact::by_default("COPY") : Fact(*named);
  }
}

void add_stored_tags(Facts& facts, const Tags& tags, const std::string& action) {
  for (const auto& [name, value] : tags) {
    Fact& fact = facts[std::string(kExistingTagFacts) + name];
    fact.is_named = action != "PutObject";
    (fact.is_named ? fact.values : fact.implied).push_back(value);
  }
}

}  // namespace dfs::gateway::s3
