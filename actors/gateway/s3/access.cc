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

// The beginning of a multipart upload has the headers of the object, and its end has the
// conditions.
const char* open_facts_of(const HttpRequest& request) {
  if (request.query.contains("uploads")) return "s3:if-*";
  if (!request.query.contains("uploadId")) return "";
  return request.method == "PUT"
             ? "s3:x-amz-acl s3:x-amz-grant-* s3:x-amz-s* s3:requestobjecttag/* s3:if-*"
             : "s3:x-amz-acl s3:x-amz-grant-* s3:x-amz-s* s3:requestobjecttag/*";
}

// A client can send any header and parameter. They count only where they have an effect.
Facts facts_of(const Call& call, const std::string& action) {
  const HttpRequest& request = call.request;
  Facts facts = {{"aws:sourceip", request.source},
                 {"aws:securetransport", request.secure ? "true" : "false"},
                 {"aws:currenttime", iso_time(call.bus().wall_ms())},
                 {"aws:referer", request.header("referer")},
                 {"aws:useragent", request.header("user-agent")},
                 {"s3:versionid", call.name.version},
                 {kUserNameFact, call.signer.session->user}};
  for (const std::string_view name : items_of(kHeaderFacts, ' ')) {
    facts["s3:" + std::string(name)] = request.header(name);
  }
  std::erase_if(facts, [](const auto& fact) { return fact.second.empty(); });
  if (request.header("if-none-match") != "*") facts.erase("s3:if-none-match");
  // Policies name the source as BUCKET/KEY, however the client has written it.
  if (const auto source = copy_source(call)) {
    facts["s3:x-amz-copy-source"] = name_of_bucket(*source) + "/" + source->key;
  }
  if (call.name.key.empty() && action.starts_with("List")) {
    for (const std::string name : {"prefix", "delimiter", "max-keys"}) {
      if (request.query.contains(name)) facts["s3:" + name] = request.parameter(name);
    }
    if (facts.contains("s3:prefix")) facts["s3:prefix"] = prefix_of(request);
  }
  if (is_among(action, "PutObject PutObjectTagging PutObjectVersionTagging")) {
    add_tags(facts, kRequestTagFacts, request.header("x-amz-tagging"));
  }
  return facts;
}

class Decision {
 public:
  Decision(Call& call, std::string action)
      : call_(call),
        rules_(*call.rules),
        plain_action_(std::move(action)),
        action_(call.name.version.empty() ? plain_action_ : for_version(plain_action_)) {}

  Task<Result<void>> make() {
    if (needs_object()) DFS_AWAIT_OK(look_at_object());
    Attempt attempt{"", call_.bucket + (call_.name.key.empty() ? "" : "/" + call_.name.key), uid(),
                    facts_of(call_, action_)};
    if (action_ == "PutObject") attempt.open_facts = open_facts_of(call_.request);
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
    // The asker may read what the owner may not, and may follow a symbolic link.
    const bool is_hidden = view.code() == Code::denied || view.code() == Code::not_found;
    if (is_hidden && owner.lent && !call_.signer.anonymous) {
      Result<KeyView> own = DFS_AWAIT(open_key(call_, call_.name));
      if (own.code() != Code::denied) view = std::move(own);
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
    const bool makes_bucket = action_ == "CreateBucket";
    if (action_ != "PutObject" && !makes_bucket) return actions;
    const uint32_t owner = makes_bucket ? uid().value_or(kNobodyUid) : rules_.uid;
    const auto grants = grants_in(request, owner);
    const auto is_for_others = [&](const Grant& grant) {
      return whole_number(grant.grantee) != owner;
    };
    if (grants && *grants && std::ranges::any_of(**grants, is_for_others)) {
      actions.emplace_back(makes_bucket ? "PutBucketAcl" : "PutObjectAcl");
    }
    if (makes_bucket && lower_case(request.header("x-amz-bucket-object-lock-enabled")) == "true") {
      actions.emplace_back("PutBucketObjectLockConfiguration");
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
    // These need no Allow. But a request must not get around their Deny.
    std::vector<std::string> implied;
    if (plain_action_ != action_) implied.push_back(plain_action_);
    if (action_ == "PutObject" && call_.request.headers.contains("x-amz-tagging")) {
      implied.emplace_back("PutObjectTagging");
    }
    for (const std::string& action : implied) {
      attempt.action = action;
      if (rules_.policy->judge(attempt) == Effect::deny ||
          (call_.signer.limit && call_.signer.limit->judge(attempt) == Effect::deny)) {
        return refusal("a policy denies s3:" + action);
      }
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
    if (signer.anonymous && !rules_.may_be_public) return false;
    if (signer.read_only && !is_among(call_.request.method, "GET HEAD")) return false;
    return signer.below.empty() || is_within(call_.name.path(), signer.below);
  }

  // The heads will not see the ticket of a borrower, so this shows it to them. It may have ended.
  // Returns whether the asker owns the file, for which the owner of the bucket may have no rights.
  Task<Result<bool>> show_ticket() const {
    if (call_.name.key.empty() || action_.starts_with("DeleteObject")) {
      const Result<BucketView> shown = DFS_AWAIT(call_.find_bucket());
      if (!shown && shown.code() != Code::denied) co_return shown.error();
      co_return false;
    }
    const Result<KeyView> own = DFS_AWAIT(call_.ask(OpenKey{call_.name, {}, 0, true, true}));
    if (own.code() == Code::login_needed || is_retryable(own.code())) co_return own.error();
    co_return own && own->entry.uid == uid();
  }

  Task<Result<void>> borrow() {
    if (!call_.signer.anonymous) {
      DFS_AWAIT_VALUE(const bool owns_key, show_ticket());
      if (owns_key) co_return Result<void>();
    }
    DFS_CO_VALUE(call_.lent, call_.sessions.of_ticket(rules_.ticket));
    co_return Result<void>();
  }

  Call& call_;
  const BucketRules& rules_;
  const std::string plain_action_;  // as for the latest version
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
