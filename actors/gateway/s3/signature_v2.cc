// Signature Version 2. It needs the secret itself, so the heads check each one.
#include "actors/gateway/http/http_time.h"
#include "actors/gateway/http/text.h"
#include "actors/gateway/s3/formats/errors.h"
#include "actors/gateway/s3/operations.h"
#include "actors/gateway/s3/signature.h"

namespace dfs::gateway::s3 {

namespace {

// Amazon does not sign the newer subresources. Here each one counts. Else a URL for reading a key
// could be turned into one for something else.
bool is_signed_parameter(std::string_view name) {
  return is_among(name, kSubresources) || name.starts_with("response-");
}

// The text to sign does not encode values. So "a&versionId=1" in one could stand for two
// parameters.
bool hides_parameter(std::string_view value) {
  for (size_t at = value.find('&'); at != value.npos; at = value.find('&', at + 1)) {
    const std::string_view rest = value.substr(at + 1);
    if (is_signed_parameter(rest.substr(0, rest.find_first_of("=&")))) return true;
  }
  return false;
}

// boto3 signs a bucket with a slash that it does not send. A proxy may change the escapes.
std::string usual_spelling(const std::string& path) {
  const std::string text = encoded_path(path);
  return text.size() > 1 && text.find('/', 1) == text.npos ? text + '/' : text;
}

Result<std::string> signed_query(const HttpRequest& request) {
  std::string text;
  char separator = '?';
  for (const auto& [name, value] : request.query) {
    if (!is_signed_parameter(name)) continue;
    if (name.find_first_of("=&") != name.npos || hides_parameter(value)) {
      return fault("InvalidArgument", "the parameter " + encoded(name) + " looks like several");
    }
    text += std::exchange(separator, '&') + name + (value.empty() ? "" : "=" + value);
  }
  return text;
}

std::map<std::string, std::string> amz_headers(const HttpRequest& request) {
  std::map<std::string, std::string> headers;
  for (const auto* source : {&request.headers, &request.query}) {
    for (const auto& [name, value] : *source) {
      if (lower_case(name).starts_with("x-amz-")) headers[lower_case(name)] = trimmed(value);
    }
  }
  return headers;
}

// Returns the line that the text to sign has for it.
Result<std::string> check_time(const HttpRequest& request, bool presigned, int64_t now_ms) {
  if (presigned) {
    const std::string expires = request.parameter("Expires");
    if (whole_number(expires) > static_cast<uint64_t>(now_ms / 1000)) return expires;
    return fault_at(now_ms, "AccessDenied", "the presigned URL has expired; ask for a new one");
  }
  const bool has_own = request.headers.contains("x-amz-date");
  std::string date = request.header(has_own ? "x-amz-date" : "date");
  if (date.ends_with(" +0000") || date.ends_with(" -0000")) date.replace(date.size() - 5, 5, "GMT");
  const std::optional<int64_t> seconds = seconds_of_date(date, now_ms);
  if (seconds.value_or(-1) < 0) return fault("AccessDenied", "the request needs a valid Date");
  if (std::abs(now_ms - *seconds * 1000) > kSkewMsMax) return too_skewed(now_ms);
  return has_own ? "" : request.header("date");
}

}  // namespace

bool has_signature_v2(const HttpRequest& request) {
  if (!request.headers.contains("authorization")) return request.query.contains("AWSAccessKeyId");
  return request.header("authorization").starts_with("AWS ");
}

Result<Signed> signature_v2_of(const HttpRequest& request, const std::string& top, int64_t now_ms) {
  const std::string header = request.header("authorization");
  const auto [key, signature] = cut_at(cut_at(header, ' ').second, ':');
  Signed claim{.signed_ms = now_ms, .version2 = true};
  claim.access_key = header.empty() ? request.parameter("AWSAccessKeyId") : std::string(key);
  claim.signature = header.empty() ? request.parameter("Signature") : std::string(signature);
  if (claim.signature.empty()) return fault("InvalidArgument", "the signature is missing");
  DFS_VALUE(const std::string time, check_time(request, header.empty(), now_ms));
  claim.text = request.method + "\n" + request.header("content-md5") + "\n" +
               request.header("content-type") + "\n" + time + "\n";
  for (const auto& [name, value] : amz_headers(request)) {
    // A line break in the query could stand for further headers, which the server would not see.
    if ((name + value).contains('\n') || name.contains(':')) {
      return fault("InvalidArgument", "the parameter " + encoded(name) + " does not fit a header");
    }
    claim.text += name + ":" + value + "\n";
    if (name == kSessionTokenField) claim.session_token = value;
  }
  DFS_VALUE(const std::string query, signed_query(request));
  claim.other_text = claim.text + encoded_path(top) + request.sent_path + query;
  claim.text += usual_spelling(top + request.path) + query;
  if (claim.other_text == claim.text) claim.other_text.clear();
  return claim;
}

}  // namespace dfs::gateway::s3
