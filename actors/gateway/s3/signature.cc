#include "actors/gateway/s3/signature.h"

#include <algorithm>

#include "actors/gateway/http/http_time.h"
#include "actors/gateway/http/text.h"
#include "actors/gateway/s3/formats/errors.h"
#include "messages/crypto/hashes.h"

namespace dfs::gateway::s3 {

namespace {

const std::string kSigV4 = "AWS4-HMAC-SHA256";
constexpr uint64_t kPresignedSecondsMax = 7 * 24 * 3600ULL;
constexpr size_t kRegionBytesMax = 64;
constexpr size_t kSignatureDigits = 64;

// From the header Authorization, or from the query.
struct SignatureFields {
  bool presigned = false;
  std::string algorithm = {};
  std::string credential = {};
  std::string headers = {};
  std::string signature = {};
  std::string date = {};

  Error malformed(const std::string& why) const {
    return fault(presigned ? "AuthorizationQueryParametersError" : "AuthorizationHeaderMalformed",
                 why);
  }
};

std::string sha256_hex(std::string_view bytes) {
  return to_hex(hash_bytes(HashKind::sha256, bytes));
}

SignatureFields fields_in_header(const HttpRequest& request, int64_t now_ms) {
  const std::string header = request.header("authorization");
  const auto [algorithm, list] = cut_at(header, ' ');
  SignatureFields fields{false, std::string(algorithm)};
  for (const std::string_view item : items_of(list, ',')) {
    const auto [name, value] = cut_at(item, '=');
    if (name == "Credential") fields.credential = value;
    if (name == "SignedHeaders") fields.headers = value;
    if (name == "Signature") fields.signature = value;
  }
  fields.date = request.header(request.headers.contains("x-amz-date") ? "x-amz-date" : "date");
  if (const auto seconds = seconds_of_date(fields.date, now_ms)) {
    fields.date = std::string(cut_at(iso_time(*seconds * 1000), '.').first) + "Z";
    std::erase_if(fields.date, [](char c) { return c == '-' || c == ':'; });
  }
  return fields;
}

Result<SignatureFields> fields_of(const HttpRequest& request, int64_t now_ms) {
  const bool in_header = request.headers.contains("authorization");
  const bool in_query =
      request.query.contains("X-Amz-Algorithm") || request.query.contains("AWSAccessKeyId");
  if (in_header && in_query) return fault("InvalidArgument", "the request has two signatures");
  if (in_header) return fields_in_header(request, now_ms);
  if (!in_query) return fault("AccessDenied", "the request has no signature");
  return SignatureFields{true,
                         request.parameter("X-Amz-Algorithm"),
                         request.parameter("X-Amz-Credential"),
                         request.parameter("X-Amz-SignedHeaders"),
                         request.parameter("X-Amz-Signature"),
                         request.parameter("X-Amz-Date")};
}

Result<int64_t> signing_time(const HttpRequest& request, const SignatureFields& fields,
                             int64_t now_ms) {
  const std::optional<int64_t> signed_ms = ms_of_iso_time(fields.date);
  if (!signed_ms || fields.date.size() != 16) {
    return fault("AccessDenied", "the request needs an x-amz-date such as 20261225T093000Z");
  }
  const int64_t age_ms = now_ms - *signed_ms;
  if (age_ms < -kSkewMsMax || (!fields.presigned && age_ms > kSkewMsMax)) {
    return too_skewed(now_ms);
  }
  if (!fields.presigned) return *signed_ms;
  const std::optional<uint64_t> lasts = whole_number(request.parameter("X-Amz-Expires"));
  if (!lasts || *lasts > kPresignedSecondsMax) {
    return fault("AccessDenied", "X-Amz-Expires must be a number of seconds, at most 7 days");
  }
  if (age_ms < static_cast<int64_t>(*lasts) * 1000) return *signed_ms;
  return fault_at(now_ms, "AccessDenied", "the presigned URL has expired; ask for a new one");
}

// The values of one name keep their order, because the clients of MinIO sign them so.
std::string canonical_query(const HttpRequest& request) {
  std::multimap<std::string, std::string> sorted;
  for (const auto& [name, value] : request.repeated) sorted.emplace(encoded(name), encoded(value));
  for (const auto& [name, value] : request.query) sorted.emplace(encoded(name), encoded(value));
  sorted.erase("X-Amz-Signature");
  std::string text;
  for (const auto& [name, value] : sorted) text += (text.empty() ? "" : "&") + name + "=" + value;
  return text;
}

Result<std::string> canonical_headers(const HttpRequest& request, std::string_view list) {
  const std::vector<std::string_view> names = items_of(list, ';');
  if (std::adjacent_find(names.begin(), names.end(), std::greater_equal<>()) != names.end()) {
    return fault("SignatureDoesNotMatch", "SignedHeaders is not sorted");
  }
  for (const auto& [name, value] : request.headers) {
    const bool needed = is_among(name, "host x-amz-*") && name != "x-amz-content-sha256";
    if (needed && !std::binary_search(names.begin(), names.end(), name)) {
      return fault("AccessDenied", "the header " + name + " is not signed");
    }
  }
  std::string text;
  for (const std::string_view name : names) {
    text.append(name).append(":").append(trimmed(request.header(name))).append("\n");
  }
  std::replace(text.begin(), text.end(), '\t', ' ');
  const auto both_spaces = [](char a, char b) { return a == ' ' && b == ' '; };
  text.erase(std::unique(text.begin(), text.end(), both_spaces), text.end());
  return text;
}

Result<std::string> canonical_request(const HttpRequest& request, const SignatureFields& fields) {
  std::string payload = request.header("x-amz-content-sha256");
  if (payload.empty() && !fields.presigned) {
    return fault("InvalidRequest", "the header x-amz-content-sha256 is missing");
  }
  if (payload.empty()) payload = request.parameter("X-Amz-Content-Sha256");
  DFS_VALUE(const std::string headers, canonical_headers(request, fields.headers));
  return request.method + "\n" + encoded_path(request.path) + "\n" + canonical_query(request) +
         "\n" + headers + "\n" + fields.headers + "\n" +
         (payload.empty() ? kUnsignedPayload : payload);
}

// All but the time and the text.
Result<Signed> claim_in(const SignatureFields& fields, const std::string& service) {
  Signed claim;
  const auto [access_key, scope] = cut_at(fields.credential, '/');
  claim.access_key = access_key;
  claim.region = cut_at(cut_at(scope, '/').second, '/').first;
  claim.date = fields.date;
  claim.scope = fields.date.substr(0, 8) + "/" + claim.region + "/" + service + "/aws4_request";
  if (scope != claim.scope || claim.region.size() > kRegionBytesMax) {
    return fields.malformed("the credential is not KEY/DAY/REGION/" + service +
                            "/aws4_request of that date");
  }
  if (fields.signature.size() != kSignatureDigits) {
    return fault("SignatureDoesNotMatch", "a signature has 64 hex digits");
  }
  claim.signature = fields.signature;
  return claim;
}

Result<void> check_algorithm(const std::string& algorithm) {
  if (algorithm == kSigV4) return {};
  return fault("InvalidRequest", "the signature must be " + kSigV4 + ", or of Version 2");
}

Result<Signed> signature_for(const std::string& service, const HttpRequest& request,
                             int64_t now_ms) {
  DFS_VALUE(const SignatureFields fields, fields_of(request, now_ms));
  DFS_CHECK(check_algorithm(fields.algorithm));
  DFS_VALUE(const int64_t signed_ms, signing_time(request, fields, now_ms));
  DFS_VALUE(Signed claim, claim_in(fields, service));
  DFS_VALUE(const std::string canonical, canonical_request(request, fields));
  claim.signed_ms = signed_ms;
  claim.text = kSigV4 + "\n" + claim.date + "\n" + claim.scope + "\n" + sha256_hex(canonical);
  claim.session_token = fields.presigned ? request.parameter("X-Amz-Security-Token")
                                         : request.header(kSessionTokenField);
  return claim;
}

}  // namespace

Error too_skewed(int64_t now_ms) {
  return fault_at(now_ms, "RequestTimeTooSkewed",
                  "the date of the request is over 15 minutes away from " + iso_time(now_ms) +
                      "; check the clocks");
}

bool has_signature(const HttpRequest& request) {
  return request.headers.contains("authorization") || request.query.contains("X-Amz-Algorithm") ||
         request.query.contains("AWSAccessKeyId");
}

Result<Signed> signature_of(const HttpRequest& request, int64_t now_ms) {
  return signature_for("s3", request, now_ms);
}

Result<Signed> signature_for_sts(HttpRequest request, std::string_view body, int64_t now_ms) {
  request.headers["x-amz-content-sha256"] = sha256_hex(body);
  return signature_for("sts", request, now_ms);
}

Result<std::optional<Signed>> signature_of_form(const FormFields& fields, int64_t now_ms) {
  const auto field = [&](const char* name) { return fields.contains(name) ? fields.at(name) : ""; };
  const bool version2 = !fields.contains("x-amz-credential");
  Signed claim{field("awsaccesskeyid"), "", "", "", now_ms, "", field("signature"), version2};
  if (!version2) {
    DFS_CHECK(check_algorithm(field("x-amz-algorithm")));
    DFS_VALUE(claim, claim_in({true, "", field("x-amz-credential"), "", field("x-amz-signature"),
                               field("x-amz-date")},
                              "s3"));
    claim.signed_ms = ms_of_iso_time(claim.date).value_or(0);
  }
  claim.text = field("policy");
  claim.session_token = field(kSessionTokenField);
  const int given = !claim.access_key.empty() + !claim.signature.empty() + !claim.text.empty();
  if (given == 0) return std::optional<Signed>();
  if (given == 3) return std::optional(std::move(claim));
  return fault("InvalidArgument", "a signed form needs an access key, a policy and a signature");
}

SignatureChain::SignatureChain(const Signed& seed, std::string signing_key)
    : signing_key_(std::move(signing_key)),
      date_and_scope_(seed.date + "\n" + seed.scope),
      last_(seed.signature) {}

bool SignatureChain::accepts_chunk(std::string_view sha256, std::string signature) {
  return accepts("-PAYLOAD", sha256_hex("") + "\n" + to_hex(sha256), std::move(signature));
}

bool SignatureChain::accepts_trailers(std::string_view trailers, std::string signature) {
  return accepts("-TRAILER", sha256_hex(trailers), std::move(signature));
}

bool SignatureChain::accepts(const char* kind, const std::string& hashes, std::string signature) {
  const std::string text = kSigV4 + kind + "\n" + date_and_scope_ + "\n" + last_ + "\n" + hashes;
  last_ = std::move(signature);
  return same_secret(s3_signature(signing_key_, text), last_);
}

}  // namespace dfs::gateway::s3
