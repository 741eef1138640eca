#include "actors/gateway/s3/access.h"

#include "actors/gateway/common/paths.h"
#include "actors/gateway/s3/headers.h"
#include "actors/gateway/s3/key_content.h"

namespace dfs::gateway::s3 {

namespace {

// What an access list must grant for an action.
struct Permission {
  const char* name;
  bool of_object;
  const char* actions;
};
constexpr Permission kNeeded[] = {
    {"READ", false, "ListBucket ListBucketVersions ListBucketMultipartUploads"},
    {"WRITE", false, "PutObject DeleteObject AbortMultipartUpload ListMultipartUploadParts"},
    {"READ_ACP", false, "GetBucketAcl"},
    {"READ", true, "GetObject GetObjectVersion"},
    {"READ_ACP", true, "GetObjectAcl GetObjectVersionAcl"},
    {"WRITE_ACP", true, "PutObjectAcl PutObjectVersionAcl"},
};

constexpr const char* kNoObject = "none";

std::string for_version(std::string action) {
  const bool has_two_names = is_among(action, "GetObject DeleteObject") ||
                             action.ends_with("ObjectTagging") || action.ends_with("ObjectAcl");
  if (has_two_names) action.insert(action.find("Object") + 6, "Version");
  return action;
}

void add_tags(Facts& facts, std::string_view prefix, const std::string& text) {
  const Result<Tags> tags = tags_in(text, kObjectTagsMax);
  if (!tags) return;
  for (const auto& [name, value] : *tags) facts[std::string(prefix) + name] = value;
}

Facts facts_of(const Call& call) {
  const HttpRequest& request = call.request;
  Facts facts = {{"aws:sourceip", request.source},
                 {"aws:securetransport", call.settings.uses_tls ? "true" : "false"},
                 {"aws:currenttime", iso_time(call.bus().wall_ms())},
                 {"aws:referer", request.header("referer")},
                 {"aws:useragent", request.header("user-agent")},
                 {"s3:versionid", call.name.version},
                 {kUserNameFact, call.signer.session->user}};
  for (const std::string_view name : items_of(kHeaderFacts, ' ')) {
    facts["s3:" + std::string(name)] = request.header(name);
  }
  std::erase_if(facts, [](const auto& fact) { return fact.second.empty(); });
  // Policies name the source as BUCKET/KEY, however the client has written it.
  if (const auto source = copy_source(call)) {
    facts["s3:x-amz-copy-source"] = name_of_bucket(*source) + "/" + source->key;
  }
  for (const std::string name : {"prefix", "delimiter", "max-keys"}) {
    if (request.query.contains(name)) facts["s3:" + name] = request.parameter(name);
  }
  if (facts.contains("s3:prefix")) facts["s3:prefix"] = prefix_of(request);
  add_tags(facts, kRequestTagFacts, request.header("x-amz-tagging"));
  return facts;
}

class Decision {
 public:
  Decision(Call& call, std::string action)
      : call_(call),
        rules_(*call.rules),
        action_(call.name.version.empty() ? std::move(action) : for_version(std::move(action))) {}

  Task<Result<void>> make() {
    if (needs_object()) DFS_AWAIT_OK(look_at_object());
    Attempt attempt{"", call_.bucket + (call_.name.key.empty() ? "" : "/" + call_.name.key), uid(),
                    facts_of(call_)};
    add_tags(attempt.facts, kExistingTagFacts, value_in(metadata_, kTagsMetadata));
    DFS_CO_VALUE(const bool allowed, judge(std::move(attempt)));
    if ((allowed || is_granted()) && may_borrow()) co_return DFS_AWAIT(borrow());
    if (call_.judged == kNoObject && may_list()) co_return fault("NoSuchKey", "no such key");
    co_return call_.signer.anonymous ? refusal("the request has no signature") : Result<void>();
  }

 private:
  Error refusal(const std::string& why) const {
    return fault("AccessDenied", "s3:" + action_ + " is not allowed: " + why);
  }
  std::optional<uint32_t> uid() const {
    return call_.signer.anonymous ? std::nullopt : std::optional(call_.signer.session->uid);
  }

  // Such a reader may learn that a key is missing.
  bool may_list() const {
    const Grants grants = stored_grants(rules_.text_of(document::kGrants), rules_.uid);
    return action_ == "GetObject" && may_borrow() &&
           has_permission(rules_.in_force(grants), "READ", uid());
  }

  bool needs_object() const {
    const bool is_stored = !call_.name.key.empty() && action_ != "PutObject";
    const auto& limit = call_.signer.limit;
    const bool has_tags = (rules_.policy && rules_.policy->looks_at_stored_tags()) ||
                          (limit && limit->looks_at_stored_tags());
    const bool has_grants = rules_.documents.contains(document::kObjectGrants) && may_borrow() &&
                            needed() != nullptr && needed()->of_object;
    return is_stored && (has_tags || has_grants || may_list());
  }

  Task<Result<void>> look_at_object() {
    Call owner = call_;
    if (!rules_.ticket.empty()) {
      DFS_CO_VALUE(owner.lent, call_.sessions.of_ticket(rules_.ticket));
    }
    Result<KeyView> view = DFS_AWAIT(open_key(owner, call_.name));
    // The tags of a key that the owner may not read still count against its writer.
    if (view.code() == Code::denied && !call_.signer.anonymous) {
      view = DFS_AWAIT(open_key(call_, call_.name));
    }
    if (!view && view.code() != Code::not_found && view.code() != Code::denied) {
      co_return view.error();
    }
    call_.judged = view                             ? identity_of(*view)
                   : view.code() == Code::not_found ? kNoObject
                                                    : "closed";
    if (view) metadata_ = std::move(view->metadata);
    co_return Result<void>();
  }

  // Headers can ask for more than the operation itself.
  std::vector<std::string> all_actions() const {
    const HttpRequest& request = call_.request;
    std::vector<std::string> actions = {action_};
    if (bypasses_governance(request)) actions.emplace_back("BypassGovernanceRetention");
    if (action_ != "PutObject") return actions;
    const auto grants = grants_in(request, rules_.uid);
    const auto is_for_others = [&](const Grant& grant) {
      const std::optional<uint64_t> grantee = whole_number(grant.grantee);
      return !grantee || (grantee != rules_.uid && grantee != uid());
    };
    if (grants && *grants && std::ranges::any_of(**grants, is_for_others)) {
      actions.emplace_back("PutObjectAcl");
    }
    if (request.headers.contains("x-amz-object-lock-mode")) {
      actions.emplace_back("PutObjectRetention");
    }
    if (request.header("x-amz-object-lock-legal-hold") == "ON") {
      actions.emplace_back("PutObjectLegalHold");
    }
    return actions;
  }

  // Whether the policy of the bucket allows the attempt. No policy can lock the owner out of
  // itself.
  Result<bool> judge(Attempt attempt) const {
    const bool mends = action_.ends_with("BucketPolicy") && call_.is_by_owner();
    if (!rules_.policy && !mends) return refusal(rules_.policy.error().text);
    bool allowed = true;
    for (const std::string& action : all_actions()) {
      attempt.action = action;
      if (call_.signer.limit && call_.signer.limit->judge(attempt) != Effect::allow) {
        return refusal("the policy of the temporary key does not allow it");
      }
      const Effect effect = mends ? Effect::none : rules_.policy->judge(attempt);
      if (effect == Effect::deny) return refusal("the policy of the bucket denies it");
      allowed = allowed && effect == Effect::allow;
    }
    return allowed;
  }

  const Permission* needed() const {
    const auto found = std::ranges::find_if(
        kNeeded, [&](const Permission& each) { return is_among(action_, each.actions); });
    return found == std::end(kNeeded) ? nullptr : found;
  }

  bool is_granted() const {
    const Permission* const permission = needed();
    const auto is_beyond = [](const std::string& action) {
      return action.ends_with("Retention") || action.ends_with("LegalHold");
    };
    if (permission == nullptr || std::ranges::any_of(all_actions(), is_beyond)) return false;
    const std::string text =
        permission->of_object
            ? std::string(unbound(call_.name.path(), value_in(metadata_, kGrantsMetadata)))
            : rules_.text_of(document::kGrants);
    return has_permission(rules_.in_force(stored_grants(text, rules_.uid)), permission->name,
                          uid());
  }

  // An access key keeps its own limits.
  bool may_borrow() const {
    const Signer& signer = call_.signer;
    if (rules_.ticket.empty() || call_.is_by_owner()) return false;
    if (signer.read_only && !is_among(call_.request.method, "GET HEAD")) return false;
    return signer.below.empty() || is_within(call_.name.path(), signer.below);
  }

  // The heads will not see the ticket of the asker, so this shows it to them. It may have ended.
  Task<Result<void>> borrow() {
    if (!call_.signer.anonymous) {
      const Result<BucketView> shown = DFS_AWAIT(call_.find_bucket());
      if (!shown && shown.code() != Code::denied) co_return shown.error();
    }
    DFS_CO_VALUE(call_.lent, call_.sessions.of_ticket(rules_.ticket));
    co_return Result<void>();
  }

  Call& call_;
  const BucketRules& rules_;
  const std::string action_;
  Metadata metadata_;  // of the stored object, if the rules look at it
};

}  // namespace

Task<Result<void>> authorize(Call& call, std::string action) {
  const Signer& signer = call.signer;
  if (!signer.anonymous && !signer.limit && !lends_rights(call.rules->documents)) {
    co_return Result<void>();
  }
  if (signer.anonymous && !call.rules->exists && !call.bucket.empty() && action != "CreateBucket") {
    co_return fault("NoSuchBucket", "there is no such bucket");
  }
  Decision decision(call, std::move(action));
  co_return DFS_AWAIT(decision.make());
}

Task<Result<Call>> call_for(const Call& call, KeyName name) {
  Call other = call;
  other.lent = {};
  other.judged = {};
  other.bucket = name_of_bucket(name);
  other.name = std::move(name);
  if (other.bucket != call.bucket) {
    DFS_AWAIT_VALUE(other.rules, call.buckets.rules_of(other.name.bucket));
  }
  co_return other;
}

Result<void> check_expected_owner(const Call& call, const char* header) {
  const std::string expected = call.request.header(header);
  if (expected.empty() || !call.rules->exists || whole_number(expected) == call.rules->uid) {
    return {};
  }
  return fault("AccessDenied", std::string(header) + " is not the uid of the bucket's owner");
}

}  // namespace dfs::gateway::s3
