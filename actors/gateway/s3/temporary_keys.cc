// The service STS, which shares the port of S3. With AssumeRole, the new key has the rights of the
// one that asks, as with MinIO. With AssumeRoleWithWebIdentity, it has those of a role.
#include <algorithm>

#include "actors/gateway/s3/headers.h"
#include "actors/gateway/s3/operations.h"
#include "messages/doors/access_keys.h"
#include "messages/reasons.h"

namespace dfs::gateway::s3 {

namespace {

constexpr size_t kRequestBytesMax = 32 * 1024;
constexpr int64_t kUsualKeyMs = 3'600'000;
// A misspelt parameter might be a limit. Those with a star are lists, or parts of a signature.
constexpr const char* kStsParameters =
    "Action Version DurationSeconds Policy RoleArn RoleSessionName WebIdentityToken "
    "WebIdentityAccessToken ProviderId ExternalId SourceIdentity TokenRevokeType Tags* "
    "TransitiveTagKeys* ProvidedContexts* X-Amz-*";

// From the query and from the body.
Result<Metadata> parameters_of(const HttpRequest& request, std::string body) {
  Metadata parameters(request.query.begin(), request.query.end());
  std::ranges::replace(body, '+', ' ');
  for (const std::string_view pair : items_of(body, '&')) {
    DFS_VALUE(const std::string name, unescaped(cut_at(pair, '=').first));
    DFS_VALUE(parameters[name], unescaped(cut_at(pair, '=').second));
  }
  const std::string action = value_in(parameters, "Action");
  if (action.empty()) return fault("MissingAction", "a POST to / is for STS, and needs an Action");
  if (!is_among(action, "AssumeRole AssumeRoleWithWebIdentity")) {
    return not_implemented("the action " + encoded(action));
  }
  // The SDKs send an empty list as its name alone.
  if (value_in(parameters, "PolicyArns").empty()) parameters.erase("PolicyArns");
  for (const auto& [name, value] : parameters) {
    if (is_among(name, "PolicyArns* SerialNumber TokenCode")) return not_implemented(encoded(name));
    if (!name.empty() && !is_among(name, kStsParameters)) {
      return fault("InvalidArgument",
                   "STS has no parameter " + encoded(name) + "; check its spelling");
    }
    if (value.empty() && is_among(name, "Policy DurationSeconds")) {
      return fault("InvalidArgument", name + " is empty; give it a value, or leave it out");
    }
  }
  return parameters;
}

struct KeyWish {
  int64_t lasts_ms = 0;  // 0: the request names no duration
  std::string policy;
};

Result<KeyWish> wish_in(const Metadata& parameters) {
  const std::string duration = value_in(parameters, "DurationSeconds");
  const uint64_t seconds = whole_number(duration).value_or(0);
  if (!duration.empty() && (seconds == 0 || seconds > kTemporaryMsMax / 1000)) {
    return fault("InvalidArgument", "DurationSeconds is between 1 and 604800");
  }
  const std::string policy = value_in(parameters, "Policy");
  if (!policy.empty()) DFS_CHECK(Policy::parse(policy, ""));
  if (policy.size() > kSessionPolicyBytesMax) return malformed_policy("it has over 2048 bytes");
  return KeyWish{static_cast<int64_t>(seconds) * 1000, policy};
}

Xml& add_credentials(Xml& xml, const TemporaryKey& key) {
  xml.open("Credentials").add("AccessKeyId", key.access_key).add("SecretAccessKey", key.secret);
  xml.add("SessionToken", key.session_token).add("Expiration", iso_seconds(key.until_ms));
  return xml.close();
}

Reply assume_own_rights(const Call& call, std::string body, KeyWish wish) {
  DFS_CO_VALUE(const Signed claim, signature_for_sts(call.request, body, call.bus().wall_ms()));
  const IssueTemporaryKey request{call.signers.question_for(claim),
                                  wish.lasts_ms == 0 ? kUsualKeyMs : wish.lasts_ms, wish.policy};
  DFS_AWAIT_VALUE(const TemporaryKey key, call.ask(request));
  Xml xml("AssumeRoleResponse", kStsSpace);
  co_return xml_response(add_credentials(xml.open("AssumeRoleResult"), key));
}

Error refusal_of_token(Error error) {
  if (error.has_reason(reason::kAnswer)) error.cause["s3"] = "InvalidIdentityToken";
  if (error.has_reason(reason::kExpired)) error.cause["s3"] = "ExpiredTokenException";
  if (error.has_reason(reason::kProviderAway)) error.cause["s3"] = "IDPCommunicationError";
  return error;
}

Reply assume_web_role(const Call& call, Metadata parameters, KeyWish wish) {
  const std::string arn = value_in(parameters, "RoleArn");
  const std::string token = value_in(parameters, "WebIdentityToken");
  const AssumeWebRole request{call.settings.ticket, arn.substr(arn.rfind('/') + 1),
                              std::string(trimmed(token)), wish.lasts_ms, wish.policy};
  if (request.role.empty() || request.token.empty()) {
    co_return fault("InvalidArgument",
                    "the request needs a WebIdentityToken, and a RoleArn such as "
                    "arn:aws:iam:::role/NAME");
  }
  if (const char* why = request.invalid()) co_return fault("InvalidArgument", why);
  const Result<TemporaryKey> key = DFS_AWAIT(call.ask(request));
  if (!key) co_return refusal_of_token(key.error());
  const std::string session = request.role + "/" + value_in(parameters, "RoleSessionName");
  Xml xml("AssumeRoleWithWebIdentityResponse", kStsSpace);
  add_credentials(xml.open("AssumeRoleWithWebIdentityResult"), *key);
  xml.add("SubjectFromWebIdentityToken", key->subject).add("Provider", key->issuer);
  xml.open("AssumedRoleUser").add("Arn", "arn:aws:sts:::assumed-role/" + session);
  co_return xml_response(xml.add("AssumedRoleId", session));
}

}  // namespace

Reply assume_role(Call& call) {
  const std::string body = DFS_AWAIT(call.request.body->read(kRequestBytesMax + 1));
  if (body.size() > kRequestBytesMax) {
    co_return fault("MaxMessageLengthExceeded", "a request to STS has at most 32 KiB");
  }
  DFS_CO_VALUE(const Metadata parameters, parameters_of(call.request, body));
  DFS_CO_VALUE(const KeyWish wish, wish_in(parameters));
  if (call.settings.ticket.empty())
    co_return not_implemented("temporary keys without an s3-ticket");
  if (parameters.at("Action") == "AssumeRole") {
    co_return DFS_AWAIT(assume_own_rights(call, body, wish));
  }
  co_return DFS_AWAIT(assume_web_role(call, parameters, wish));
}

}  // namespace dfs::gateway::s3
