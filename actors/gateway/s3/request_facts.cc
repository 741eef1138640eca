#include "actors/gateway/s3/request_facts.h"

#include "actors/gateway/s3/headers.h"
#include "actors/gateway/s3/operations.h"

namespace dfs::gateway::s3 {

namespace {

void add_header(Facts& facts, const char* key, const HttpRequest& request, const char* header) {
  if (const std::string value = request.header(header); !value.empty()) facts[key] = value;
}

// A signature of Version 2 may have any age, so it counts as older than each limit.
void add_signature(Facts& facts, const Call& call, const Signed& claim) {
  const bool is_form = std::string_view(call.operation->name) == "PostObject";
  const bool in_header = call.request.headers.contains("authorization");
  facts["s3:authtype"] = is_form ? "POST" : in_header ? "REST-HEADER" : "REST-QUERY-STRING";
  facts["s3:signatureversion"] = claim.version2 ? "AWS" : "AWS4-HMAC-SHA256";
  const int64_t age_ms = std::max<int64_t>(call.bus().wall_ms() - claim.signed_ms, 0);
  facts["s3:signatureage"] = std::to_string(claim.version2 ? INT64_MAX : age_ms);
  facts["s3:x-amz-content-sha256"] = Fact::by_default(kUnsignedPayload);
  if (!is_form) add_header(facts, "s3:x-amz-content-sha256", call.request, "x-amz-content-sha256");
}

// HeadBucket and a listener list nothing, so no default holds for them.
void add_listing(Facts& facts, const Call& call) {
  const HttpRequest& request = call.request;
  if (request.query.contains("prefix")) facts["s3:prefix"] = prefix_of(request);
  const std::string_view operation = call.operation->name;
  if (!operation.starts_with("List") || operation.starts_with("Listen")) return;
  facts.try_emplace("s3:prefix", Fact::by_default(""));
  if (request.query.contains("delimiter")) facts["s3:delimiter"] = request.parameter("delimiter");
  const char* const parameter = operation == "ListMultipartUploads" ? "max-uploads" : "max-keys";
  if (const Result<uint32_t> limit = call.limit(parameter, kListEntriesMax)) {
    Fact& fact = facts["s3:max-keys"] = std::to_string(*limit);
    fact.is_named = request.query.contains(parameter);
  }
}

// The keys under a name stay those of its first user, until the policy is stored again. Empty if
// the asker has no name in this sense.
Task<Result<std::string>> name_in_keys_of(const Call& call) {
  const BucketRules& rules = *call.rules;
  const Session& asker = *call.signer.session;
  if (!rules.principals || !rules.policy || !rules.policy->has_variable(kUserNameVariable)) {
    co_return asker.user;
  }
  const std::string name = rules.principals->name_in_keys(asker.uid, asker.user).value_or("");
  if (name != asker.user) co_return name;
  DFS_AWAIT_VALUE(const int64_t taken_ms, call.signers.name_taken_over_ms(call.signer.session));
  co_return taken_ms > rules.principals->bound_ms ? "" : name;
}

}  // namespace

Task<Result<Facts>> facts_of_request(const Call& call, std::string action) {
  const HttpRequest& request = call.request;
  const int64_t now_ms = call.bus().wall_ms();
  Facts facts;
  facts["aws:securetransport"] = request.secure ? "true" : "false";
  facts["aws:currenttime"] = iso_time(now_ms);
  facts["aws:epochtime"] = std::to_string(now_ms / 1000);
  facts["aws:principaltype"] = call.signer.anonymous ? "Anonymous" : "User";
  facts[kOperationFact] = call.operation->name;
  if (!request.source.empty()) facts["aws:sourceip"] = request.source;
  if (!call.name.version.empty()) facts["s3:versionid"] = call.name.version;
  add_header(facts, "aws:referer", request, "referer");
  add_header(facts, "aws:useragent", request, "user-agent");
  add_header(facts, "s3:if-match", request, "if-match");
  if (std::ranges::contains(etags_in(request.header("if-none-match")), "*")) {
    facts["s3:if-none-match"] = "*";
  }
  if (call.claim) add_signature(facts, call, *call.claim);
  if (call.name.key.empty() && action.starts_with("List")) add_listing(facts, call);
  const Session& asker = *call.signer.session;
  if (asker.user.empty()) co_return facts;
  facts[kUserNameFact] = asker.user;
  facts[kUserIdFact] = facts[std::string(kUserIdVariable)] = std::to_string(asker.uid);
  DFS_AWAIT_VALUE(const std::string name, name_in_keys_of(call));
  if (!name.empty()) facts[std::string(kUserNameVariable)] = name;
  co_return facts;
}

}  // namespace dfs::gateway::s3
