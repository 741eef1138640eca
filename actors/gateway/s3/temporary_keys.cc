// AssumeRole of the service STS, which shares the port of S3. ZDFS has no roles: as with MinIO, the
// new key has the rights of the one that asks.
#include "actors/gateway/s3/headers.h"
#include "actors/gateway/s3/operations.h"
#include "messages/doors/access_keys.h"

namespace dfs::gateway::s3 {

namespace {

constexpr size_t kRequestBytesMax = 16 * 1024;
constexpr uint64_t kUsualSeconds = 3600;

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
  if (action != "AssumeRole") return not_implemented("the action " + encoded(action));
  for (const auto& [name, value] : parameters) {
    if (is_among(name, "PolicyArns* SerialNumber TokenCode")) return not_implemented(encoded(name));
  }
  return parameters;
}

Result<IssueTemporaryKey> terms_in(const Metadata& parameters) {
  const std::string duration = value_in(parameters, "DurationSeconds");
  const uint64_t seconds = duration.empty() ? kUsualSeconds : whole_number(duration).value_or(0);
  if (seconds == 0 || seconds > kTemporaryMsMax / 1000) {
    return fault("InvalidArgument", "DurationSeconds is between 1 and 604800");
  }
  const std::string policy = value_in(parameters, "Policy");
  if (!policy.empty()) DFS_CHECK(Policy::parse(policy, ""));
  if (policy.size() > kSessionPolicyBytesMax) return malformed_policy("it has over 2048 bytes");
  return IssueTemporaryKey{{}, static_cast<int64_t>(seconds) * 1000, policy};
}

}  // namespace

Reply assume_role(Call& call) {
  const std::string body = DFS_AWAIT(call.request.body->read(kRequestBytesMax + 1));
  if (body.size() > kRequestBytesMax) {
    co_return fault("MaxMessageLengthExceeded", "a request to STS has at most 16 KiB");
  }
  DFS_CO_VALUE(const Metadata parameters, parameters_of(call.request, body));
  DFS_CO_VALUE(IssueTemporaryKey request, terms_in(parameters));
  if (call.settings.ticket.empty())
    co_return not_implemented("temporary keys without an s3-ticket");
  DFS_CO_VALUE(const Signed claim, signature_for_sts(call.request, body, call.bus().wall_ms()));
  request.asker = call.signers.question_for(claim);
  DFS_AWAIT_VALUE(const TemporaryKey key, call.ask(request));
  Xml xml("AssumeRoleResponse", "https://sts.amazonaws.com/doc/2011-06-15/");
  xml.open("AssumeRoleResult").open("Credentials").add("AccessKeyId", key.access_key);
  xml.add("SecretAccessKey", key.secret).add("SessionToken", key.session_token);
  co_return xml_response(xml.add("Expiration", iso_seconds(key.until_ms)));
}

}  // namespace dfs::gateway::s3
