#include "actors/gateway/s3/front.h"

#include "actors/gateway/s3/clock_doubt.h"
#include "actors/gateway/s3/operations.h"
#include "messages/cluster/traces.h"
#include "messages/reasons.h"

namespace dfs::gateway::s3 {

namespace {

// Takes bucket and key from BUCKET.DOMAIN/KEY or from /BUCKET/KEY.
Result<Target> find_target(Call& call) {
  const HttpRequest& request = call.request;
  const std::string host = lower_case(cut_at(request.header("host"), ':').first);
  const std::string suffix = "." + lower_case(call.settings.domain);
  if (!request.path.starts_with('/')) return fault("InvalidURI", "the path must begin with /");
  std::string path = request.path.substr(1);
  if (suffix != "." && host.ends_with(suffix)) {
    path.insert(0, host.substr(0, host.size() - suffix.size()) + "/");
  }
  if (path.empty()) return Target::service;
  const auto [bucket, key] = cut_at(path, '/');
  call.bucket = bucket;
  DFS_VALUE(call.name, call.key_name(bucket, key));
  call.name.version = request.parameter("versionId");
  if (call.name.version.empty() && request.query.contains("versionId")) {
    return fault("InvalidArgument", "versionId is empty");
  }
  return key.empty() ? Target::bucket : Target::object;
}

// A presigned URL carries x-amz headers in its query.
void move_parameters_to_headers(HttpRequest& request) {
  constexpr const char* kOfSignature =
      "x-amz-algorithm x-amz-credential x-amz-expires x-amz-signature x-amz-signedheaders";
  std::erase_if(request.query, [&](const auto& parameter) {
    const std::string name = lower_case(parameter.first);
    if (!name.starts_with("x-amz-")) return name.empty();
    // The SDK for JavaScript signs the checksum of no bytes, whatever the URL will upload.
    if (name == "x-amz-checksum-crc32" && parameter.second == "AAAAAA==") return true;
    if (!is_among(name, kOfSignature)) request.headers[name] = parameter.second;
    return true;
  });
}

HttpResponse error_as_xml(const HttpRequest& request, const Error& error, const std::string& id) {
  const std::string name = error_name(error);
  std::string text = error.text;
  std::replace_if(
      text.begin(), text.end(), [](unsigned char c) { return c < ' '; }, '?');
  if (name == "KeyConflict") text += "; keys are files, so a and a/b cannot both exist";
  Xml xml("Error");
  xml.add("Code", name).add("Message", text).add("Resource", encoded_path(request.path));
  HttpResponse response = xml_response(xml.add("RequestId", id));
  response.status = error_status(name);
  if (response.status == 503) response.headers.emplace_back("Retry-After", "1");
  if (request.fault) response.headers.emplace_back("Connection", "close");
  if (!error.has_reason(reason::kMarker)) return response;
  return changed_response(
      {{.key = {}, .kind = KeyKind::marker, .version = error.cause.at("version")}},
      std::move(response));
}

}  // namespace

Front::Front(Bus& bus, Traffic& traffic, Sessions& sessions, TransferMemory& uploads,
             Downloads& downloads, Settings settings)
    : bus_(bus),
      traffic_(traffic),
      sessions_(sessions),
      uploads_(uploads),
      downloads_(downloads),
      settings_(std::move(settings)),
      signers_(bus, sessions, settings_.ticket) {}

bool Front::allows_origin(const HttpRequest& request) const {
  const std::string origin = request.header("origin");
  const auto fits = [&](const std::string& allowed) { return allowed == "*" || allowed == origin; };
  return !origin.empty() && std::any_of(settings_.cors.begin(), settings_.cors.end(), fits);
}

Result<HttpResponse> Front::preflight(const HttpRequest& request) const {
  if (!allows_origin(request)) return fault("AccessDenied", "the origin is not in --s3-cors");
  HttpResponse response{200, {{"Access-Control-Allow-Methods", "GET, HEAD, PUT, POST, DELETE"}}};
  const std::string headers = request.header("access-control-request-headers");
  if (!headers.empty()) response.headers.emplace_back("Access-Control-Allow-Headers", headers);
  return response;
}

void Front::add_cors(const HttpRequest& request, HttpResponse& response) const {
  if (!settings_.cors.empty()) response.headers.emplace_back("Vary", "Origin");
  if (!allows_origin(request)) return;
  response.headers.emplace_back("Access-Control-Allow-Origin", request.header("origin"));
  response.headers.emplace_back("Access-Control-Expose-Headers", "*");
}

Task<Result<HttpResponse>> Front::serve(Call& call, std::string& operation) {
  HttpRequest& request = call.request;
  if (closed_) co_return Error{Code::stopping, "the gateway stops"};
  if (request.fault) co_return *request.fault;
  if (request.method == "OPTIONS") co_return preflight(request);
  const bool compares = !settings_.ticket.empty();
  const Result<Signed> claim = compares ? signature_of(request, bus_.wall_ms()) : Signed();
  move_parameters_to_headers(request);
  DFS_CO_VALUE(const Target target, find_target(call));
  const Operation* const found = find_operation(request, target);
  if (found == nullptr) co_return not_implemented("this " + request.method + " request");
  DFS_CO_CHECK(check_understood(*found, request));
  operation = found->name;
  if (!claim) co_return claim.error();
  if (compares) {
    DFS_AWAIT_VALUE(call.signer, signers_.identify(*claim));
  } else if (request.method == "POST" && request.headers.contains("origin") &&
             !allows_origin(request)) {
    co_return fault("AccessDenied", "a page of another site asks for this");
  }
  Result<HttpResponse> response = DFS_AWAIT(found->answer(call));
  if (response.code() != Code::login_needed || !compares) co_return response;
  signers_.forget(*claim);
  DFS_AWAIT_OK(signers_.identify(*claim));
  co_return Error{Code::busy, "the gateway has renewed the ticket of this key; try again"};
}

Task<HttpResponse> Front::answer(std::shared_ptr<HttpRequest> request) {
  const Instant begun = bus_.now();
  const std::string id = trace_text(bus_.random());
  Call call{*request, settings_, uploads_, downloads_, {}, {}, {sessions_.guest()}};
  std::string operation = "other";
  Result<HttpResponse> result = DFS_AWAIT(serve(call, operation));
  if (!result) {
    result = DFS_AWAIT(unless_clock_is_doubted(sessions_.guest()->client, result.error()));
  }
  HttpResponse response = result ? std::move(*result) : error_as_xml(*request, result.error(), id);
  response.headers.emplace_back("x-amz-request-id", id);
  response.headers.emplace_back("X-Content-Type-Options", "nosniff");
  add_cors(*request, response);
  const Duration elapsed = bus_.now() - begun;
  const std::string error = result ? "" : error_name(result.error());
  traffic_.note("S3 " + operation, response.status, elapsed);
  if (!result) ++traffic_.s3_errors[error];
  if (settings_.access_log || response.status == 500) {
    bus_.log(response.status == 500 ? Level::error : Level::info, "s3",
             {{"id", id},
              {"source", request->source},
              {"user", call.signer.session->user},
              {"operation", operation},
              {"bucket", call.bucket},
              {"key", call.name.key},
              {"status", static_cast<uint64_t>(response.status)},
              {"error", result ? "" : error + ": " + result.error().text},
              {"ms", static_cast<uint64_t>(elapsed / std::chrono::milliseconds(1))}});
  }
  co_return response;
}

}  // namespace dfs::gateway::s3
