#include "actors/gateway/s3/front.h"

#include "actors/gateway/s3/access.h"
#include "actors/gateway/s3/clock_doubt.h"
#include "actors/gateway/s3/formats/cors.h"
#include "actors/gateway/s3/operations.h"
#include "actors/gateway/s3/patient_answer.h"
#include "messages/cluster/traces.h"
#include "messages/reasons.h"

namespace dfs::gateway::s3 {

namespace {

// "/BUCKET" for the host BUCKET.DOMAIN, and else empty.
std::string path_in_host(const Call& call) {
  const std::string host = lower_case(cut_at(call.request.header("host"), ':').first);
  const std::string suffix = "." + lower_case(call.settings.domain);
  if (suffix == "." || !host.ends_with(suffix)) return {};
  return "/" + host.substr(0, host.size() - suffix.size());
}

Result<Target> find_target(Call& call) {
  const HttpRequest& request = call.request;
  if (!request.path.starts_with('/')) return fault("InvalidURI", "the path must begin with /");
  const std::string path = (path_in_host(call) + request.path).substr(1);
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
  std::erase_if(request.query, [&](const auto& parameter) {
    const std::string name = lower_case(parameter.first);
    if (!name.starts_with("x-amz-")) return name.empty();
    // The SDK for JavaScript signs the checksum of no bytes, whatever the URL will upload.
    if (name == "x-amz-checksum-crc32" && parameter.second == "AAAAAA==") return true;
    if (!is_among(name, kSignatureFields)) request.headers[name] = parameter.second;
    return true;
  });
}

// Nothing if the request has no signature.
Result<std::optional<Signed>> claim_of(const Call& call) {
  const HttpRequest& request = call.request;
  if (call.settings.ticket.empty() || !has_signature(request)) return std::optional<Signed>();
  const int64_t now_ms = call.bus().wall_ms();
  DFS_VALUE(Signed claim, has_signature_v2(request)
                              ? signature_v2_of(request, path_in_host(call), now_ms)
                              : signature_of(request, now_ms));
  return std::optional(std::move(claim));
}

// The rules of the bucket come first, and then the origins of the gateway.
Headers cors_of(const Call& call) {
  const std::string origin = call.request.header("origin");
  if (origin.empty()) return {};
  Headers headers = cors_headers(call.rules->cors, call.request);
  const auto fits = [&](const std::string& allowed) { return allowed == "*" || allowed == origin; };
  if (!headers.empty() || std::ranges::none_of(call.settings.cors, fits)) return headers;
  headers = {{"Access-Control-Allow-Origin", origin}, {"Access-Control-Expose-Headers", "*"}};
  if (call.request.method != "OPTIONS") return headers;
  headers.emplace_back("Access-Control-Allow-Methods", "GET, HEAD, PUT, POST, DELETE");
  const std::string wanted = call.request.header("access-control-request-headers");
  if (!wanted.empty()) headers.emplace_back("Access-Control-Allow-Headers", wanted);
  return headers;
}

Result<HttpResponse> preflight(const Call& call) {
  if (!cors_of(call).empty()) return HttpResponse();
  if (!call.request.headers.contains("origin") ||
      !call.request.headers.contains("access-control-request-method")) {
    return fault("BadRequest", "OPTIONS needs Origin and Access-Control-Request-Method");
  }
  return fault("AccessDenied", "neither the CORS rules of the bucket nor s3-cors allow this");
}

HttpResponse with_usual_headers(const Call& call, const std::string& id, HttpResponse response) {
  response.headers.emplace_back("x-amz-request-id", id);
  response.headers.emplace_back("X-Content-Type-Options", "nosniff");
  if (!call.settings.cors.empty() || call.rules->cors.exists()) {
    response.headers.emplace_back("Vary", "Origin");
  }
  std::ranges::move(cors_of(call), std::back_inserter(response.headers));
  return response;
}

// A bucket may have the name minio, and requests for its keys have a signature.
bool asks_for_health(const HttpRequest& request) {
  return request.path.starts_with("/minio/health/") && is_among(request.method, "GET HEAD") &&
         is_among(request.path.substr(14), "live ready cluster cluster/read") &&
         !has_signature(request);
}

// STS has its own form and some names of its own.
Xml sts_error(const std::string& name, const std::string& text) {
  Xml xml("ErrorResponse", kStsSpace);
  xml.open("Error").add("Type", error_status(name) < 500 ? "Sender" : "Receiver");
  xml.add("Code", name_in_sts(name)).add("Message", text).close();
  return xml;
}

// A proxy may pass on only the first 4 KiB of an answer that comes before the request's body ends.
constexpr size_t kResourceBytesMax = 3 << 10;

HttpResponse error_as_xml(const Call& call, const Error& error, const std::string& id) {
  const HttpRequest& request = call.request;
  const std::string name = error_name(error);
  std::string text = error.text;
  std::replace_if(
      text.begin(), text.end(), [](unsigned char c) { return c < ' '; }, '?');
  if (name == "KeyConflict") text += "; keys are files, so a and a/b cannot both exist";
  Xml xml("Error");
  xml.add("Code", name).add("Message", text);
  const std::string resource = encoded_path(request.path);
  if (resource.size() <= kResourceBytesMax) xml.add("Resource", resource);
  for (const auto& [cause, value] : error.cause) {
    if (cause.starts_with(kElementCause)) xml.add(cause.c_str() + kElementCause.size(), value);
  }
  if (request.method == "POST" && path_in_host(call) + request.path == "/") {
    xml = sts_error(name, text);
  }
  HttpResponse response = xml_response(xml.add("RequestId", id));
  if (const auto size = error.cause.find("xml ActualObjectSize"); size != error.cause.end()) {
    response.headers.emplace_back("Content-Range", "bytes */" + size->second);
  }
  response.status = error_status(name);
  if (response.status == 503) response.headers.emplace_back("Retry-After", "1");
  if (request.fault) response.headers.emplace_back("Connection", "close");
  if (!error.has_reason(reason::kMarker)) return response;
  return changed_response(
      {{.key = {}, .kind = KeyKind::marker, .version = error.cause.at("version")}},
      std::move(response));
}

}  // namespace

Front::Front(Bus& bus, Traffic& traffic, Knowledge& knowledge, Sessions& sessions,
             TransferMemory& uploads, Downloads& downloads, HeadsLink* heads, Settings settings)
    : bus_(bus),
      traffic_(traffic),
      sessions_(sessions),
      uploads_(uploads),
      downloads_(downloads),
      heads_(heads),
      settings_(std::move(settings)),
      signers_(bus, knowledge.signers, sessions, settings_.ticket),
      buckets_(bus, knowledge.buckets, sessions, settings_) {
  sessions_.long_requests().use_key(settings_.ticket);
}

void Front::use(Settings settings) {
  settings_ = std::move(settings);
  has_stored_settings_ = true;
}

// The main actor counts the listeners to events, and talks to the heads about health.
bool Front::answers_alone(const HttpRequest& request) const {
  return has_stored_settings_ && is_among(request.method, "GET HEAD") &&
         !request.query.contains("events") && !asks_for_health(request);
}

Task<Result<void>> Front::await_settings() {
  if (has_stored_settings_) co_return Result<void>();
  co_return DFS_AWAIT(heads_->await_settings());
}

Task<Result<bool>> Front::must_encrypt(std::shared_ptr<Session> writer, std::string path) {
  const std::string root = settings_.root == "/" ? "/" : settings_.root + "/";
  const size_t end = path.find('/', root.size());
  if (!path.starts_with(root) || end == path.npos) co_return false;
  const GetBucket question{path.substr(0, end)};
  if (question.invalid() != nullptr) co_return false;
  if (!settings_.ticket.empty()) {
    const Result<SharedRules> rules = DFS_AWAIT(buckets_.rules_of(question.bucket));
    if (rules) co_return (*rules)->documents.contains(document::kEncryption);
    if (is_retryable(rules.code())) co_return rules.error();
  }
  // The gateway has no good key of its own. The upload itself tells what is wrong with the path.
  const Result<BucketView> bucket = DFS_AWAIT(ask_monitor(writer->client, question));
  if (!bucket && bucket.code() != Code::not_found && bucket.code() != Code::denied)
    co_return bucket.error();
  co_return bucket && bucket->encrypts_by_default;
}

Call Front::call_for(HttpRequest& request) {
  return {request, settings_, uploads_, downloads_, sessions_, signers_, buckets_, traffic_};
}

Task<Result<HttpResponse>> Front::health(const HttpRequest& request) {
  if (request.path.ends_with("live")) co_return HttpResponse();
  const Result<void> ready = DFS_AWAIT(heads_->check_ready());
  if (!ready) co_return fault("ServiceUnavailable", ready.error().text);
  co_return HttpResponse();
}

// Finds the operation, and checks that the asker may try it. OPTIONS has none.
Task<Result<void>> Front::admit(Call& call) {
  HttpRequest& request = call.request;
  const Result<std::optional<Signed>> claim = claim_of(call);
  move_parameters_to_headers(request);
  DFS_CO_VALUE(const Target target, find_target(call));
  if (target != Target::service) {
    DFS_AWAIT_VALUE(call.rules, buckets_.rules_of(call.name.bucket));
  }
  if (request.method == "OPTIONS") co_return Result<void>();
  const Operation* const found = find_operation(request, target);
  if (found == nullptr) co_return not_implemented("this " + request.method + " request");
  DFS_CO_CHECK(check_understood(*found, request));
  call.operation = found;
  if (settings_.ticket.empty() && request.method == "POST" && request.headers.contains("origin") &&
      cors_of(call).empty()) {
    co_return fault("AccessDenied", "a page of another site asks for this");
  }
  if (found->action == kSignedInBody) co_return Result<void>();
  if (!claim) co_return claim.error();
  DFS_AWAIT_OK(call.identify(*claim));
  DFS_CO_CHECK(check_expected_owner(call, "x-amz-expected-bucket-owner"));
  if (found->action == kByFlow) co_return Result<void>();
  DFS_AWAIT_OK(
      authorize(call, std::string(found->action == kOwnName ? found->name : found->action)));
  DFS_CO_VALUE(call.key, CustomerKey::of(request));
  co_return Result<void>();
}

Task<Result<HttpResponse>> Front::serve(Call& call) {
  if (closed_) co_return Error{Code::stopping, "the gateway stops"};
  if (call.request.fault) co_return *call.request.fault;
  if (asks_for_health(call.request)) co_return DFS_AWAIT(health(call.request));
  if (!has_stored_settings_) DFS_AWAIT_OK(await_settings());
  const Result<void> admitted = DFS_AWAIT(admit(call));
  if (admitted && call.operation == nullptr) co_return preflight(call);
  Result<HttpResponse> response = HttpResponse();
  if (admitted) {
    response = DFS_AWAIT(call.operation->answer(call));
  } else {
    response = admitted.error();
  }
  if (response) call.key.add_headers(*response);
  if (response.code() != Code::login_needed || settings_.ticket.empty()) co_return response;
  buckets_.forget(call.name.bucket);
  if (call.claim) {
    call.sessions.guest()->bus.speak_for(call.request.source);
    signers_.forget(*call.claim);
    DFS_AWAIT_OK(signers_.identify(*call.claim));
  }
  co_return Error{Code::busy, "the gateway has renewed a ticket; try again"};
}

Task<HttpResponse> Front::answer(std::shared_ptr<HttpRequest> request) {
  const std::string id = trace_text(bus_.random());
  const auto call = std::make_shared<Call>(call_for(*request));
  const bool copies = request->method == "PUT" && request->headers.contains("x-amz-copy-source") &&
                      request->body->size() == 0;
  Task<HttpResponse> work = answer_call(std::move(request), call, id);
  if (!copies) return work;
  return answer_patiently(bus_, std::move(work), [call, id] {
    return with_usual_headers(*call, id, {200, {{"Content-Type", "application/xml"}}});
  });
}

Task<HttpResponse> Front::answer_call(std::shared_ptr<HttpRequest> request,
                                      std::shared_ptr<Call> call, std::string id) {
  const Instant begun = bus_.now();
  Result<HttpResponse> result = DFS_AWAIT(serve(*call));
  if (!result) {
    result = DFS_AWAIT(unless_clock_is_doubted(sessions_.guest()->client, result.error()));
  }
  HttpResponse response = with_usual_headers(
      *call, id, result ? std::move(*result) : error_as_xml(*call, result.error(), id));
  const std::string operation = call->operation ? call->operation->name : "other";
  const Duration elapsed = bus_.now() - begun;
  const std::string error = result ? "" : error_name(result.error());
  traffic_.note("S3 " + operation, response.status, elapsed);
  if (!result) ++traffic_.answered.lock()->s3_errors[error];
  if (call->rules->exists) {
    request->sent_bytes = traffic_.answered.lock()->buckets.note(
        call->bucket, response.status, request->received_bytes, bus_.now());
  }
  if (settings_.access_log || response.status == 500) {
    bus_.log(response.status == 500 ? Level::error : Level::info, "s3",
             {{"id", id},
              {"source", request->source},
              {"user", call->signer.session->user},
              {"operation", operation},
              {"bucket", call->bucket},
              {"key", call->name.key},
              {"status", static_cast<uint64_t>(response.status)},
              {"error", result ? "" : error + ": " + result.error().text},
              {"ms", static_cast<uint64_t>(elapsed / std::chrono::milliseconds(1))}});
  }
  co_return response;
}

}  // namespace dfs::gateway::s3
