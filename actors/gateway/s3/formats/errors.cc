#include "actors/gateway/s3/formats/errors.h"
#include "messages/reasons.h"

#include <map>
#include <string_view>

namespace dfs::gateway::s3 {

namespace {

struct Translation {
  Code code;
  const char* reason;  // nullptr: any
  const char* name;
};
// The first row that fits counts.
constexpr Translation kTranslations[] = {
    {Code::not_found, reason::kBucket, "NoSuchBucket"},
    {Code::not_found, reason::kVersion, "NoSuchVersion"},
    {Code::not_found, reason::kUpload, "NoSuchUpload"},
    {Code::not_found, nullptr, "NoSuchKey"},
    {Code::exists, reason::kOwn, "BucketAlreadyOwnedByYou"},
    {Code::exists, nullptr, "BucketAlreadyExists"},
    {Code::not_empty, nullptr, "BucketNotEmpty"},
    {Code::conflict, reason::kCondition, "PreconditionFailed"},
    {Code::conflict, reason::kVersioning, "InvalidBucketState"},
    {Code::conflict, nullptr, "SlowDown"},
    {Code::is_directory, nullptr, "KeyConflict"},
    {Code::not_directory, nullptr, "KeyConflict"},
    {Code::is_link, nullptr, "KeyConflict"},
    {Code::invalid, reason::kPart, "InvalidPart"},
    {Code::invalid, nullptr, "InvalidRequest"},
    {Code::too_large, nullptr, "InvalidRequest"},
    {Code::malformed, nullptr, "InvalidArgument"},
    {Code::bad_name, nullptr, "InvalidArgument"},
    {Code::denied, reason::kAccessKey, "InvalidAccessKeyId"},
    {Code::denied, reason::kSignature, "SignatureDoesNotMatch"},
    {Code::denied, reason::kGateway, "ServiceUnavailable"},
    // The gateway got the ticket or the grant a moment ago, so a clock of the cluster is wrong.
    {Code::denied, reason::kExpired, "ServiceUnavailable"},
    {Code::login_needed, reason::kEarly, "ServiceUnavailable"},
    {Code::login_needed, reason::kExpired, "ServiceUnavailable"},
    {Code::denied, nullptr, "AccessDenied"},
    {Code::login_needed, nullptr, "AccessDenied"},
    {Code::over_quota, nullptr, "QuotaExceeded"},
    {Code::no_space, nullptr, "InsufficientStorage"},
    {Code::unsupported, nullptr, "NotImplemented"},
    {Code::timeout, nullptr, "SlowDown"},
    {Code::stale_map, nullptr, "SlowDown"},
    {Code::expired, nullptr, "SlowDown"},
    {Code::too_few_nodes, nullptr, "SlowDown"},
};

const std::map<std::string_view, int> kStatuses = {
    {"AccessDenied", 403},          {"InvalidAccessKeyId", 403},
    {"QuotaExceeded", 403},         {"RequestTimeTooSkewed", 403},
    {"SignatureDoesNotMatch", 403}, {"MethodNotAllowed", 405},
    {"BucketAlreadyExists", 409},   {"BucketAlreadyOwnedByYou", 409},
    {"BucketNotEmpty", 409},        {"InvalidBucketState", 409},
    {"KeyConflict", 409},           {"MissingContentLength", 411},
    {"PreconditionFailed", 412},    {"InvalidRange", 416},
    {"InternalError", 500},         {"NotImplemented", 501},
    {"ServiceUnavailable", 503},    {"SlowDown", 503},
    {"InsufficientStorage", 507},
};

}  // namespace

std::string error_name(const Error& error) {
  if (error.cause.contains("s3")) return error.cause.at("s3");
  // A missing key of a pool must not look like a missing object.
  if (error.cause.contains("key")) return "InternalError";
  if (error.has_reason(reason::kCondition) && error.cause.contains("missing")) return "NoSuchKey";
  for (const auto& [code, reason, name] : kTranslations) {
    if (code == error.code && (reason == nullptr || error.has_reason(reason))) return name;
  }
  return is_retryable(error.code) ? "SlowDown" : "InternalError";
}

std::string name_in_sts(const std::string& name) {
  static const std::map<std::string, std::string> kOthers = {
      {"AuthorizationHeaderMalformed", "IncompleteSignature"},
      {"InternalError", "InternalFailure"},
      {"InvalidAccessKeyId", "InvalidClientTokenId"},
      {"InvalidArgument", "ValidationError"},
      {"InvalidRequest", "ValidationError"},
      {"MalformedPolicy", "MalformedPolicyDocument"},
      {"SlowDown", "ServiceUnavailable"},
  };
  const auto other = kOthers.find(name);
  return other == kOthers.end() ? name : other->second;
}

int error_status(const std::string& name) {
  if (name.starts_with("NoSuch") || name.ends_with("NotFoundError")) return 404;
  const auto known = kStatuses.find(name);
  return known == kStatuses.end() ? 400 : known->second;
}

}  // namespace dfs::gateway::s3
