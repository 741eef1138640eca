#include "actors/gateway/front.h"

#include "actors/gateway/http/conditions.h"
#include "actors/gateway/http/gzip.h"
#include "actors/gateway/http/text.h"
#include "actors/gateway/metrics.h"
#include "actors/gateway/rest/tus.h"
#include "messages/path_text.h"

namespace dfs::gateway {

namespace {

constexpr std::string_view kCookieName = "zdfs";

// Of the console and of everything else that says nothing of its own.
constexpr const char* kContentPolicy =
    "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' blob: data:; "
    "media-src 'self' blob:; connect-src 'self'; font-src 'self'; frame-src 'self'; manifest-src "
    "'self'; "
    "form-action 'self'; base-uri 'none'; frame-ancestors 'none'";

// A change that ignored a condition would let each of several writers win. Clients of tus send the
// headers of their POST with each request.
Result<void> check_conditions_known(const Route& route, const HttpRequest& request) {
  if (is_among(request.method, "GET HEAD OPTIONS") || is_for_tus(request)) return {};
  for (const char* name : {"If-Match", "If-None-Match", "If-Unmodified-Since"}) {
    if (!request.headers.contains(lower_case(name)) || is_among(name, route.headers)) continue;
    return Error{Code::invalid, request.method + " " + route.path + " cannot obey " + name +
                                    ", so it has changed nothing; leave the header out"};
  }
  return {};
}

bool changes(const HttpRequest& request) {
  return request.method != "GET" && request.method != "HEAD";
}

// A page of somebody else must not act in the name of who looks at it. Browsers tell where a page
// is from; programs do not, and need not.
bool is_foreign(const HttpRequest& request) {
  const std::string origin = lower_case(request.header("origin"));
  const size_t host = origin.find("://");
  if (origin.empty()) return false;
  if (host == origin.npos) return true;
  const std::string site = origin.substr(host + 3);
  return site != lower_case(request.header("host")) &&
         (site.empty() || site != lower_case(request.forwarded_host));
}

Error foreign_page() {
  return {Code::denied,
          "a page of another site asks for this: Origin does not fit the header Host. A proxy must "
          "pass Host on, or send X-Forwarded-Host and be named by the setting trusted-proxy"};
}

// Answers with secrets are short. So they stay as they are, and their size tells nothing.
void compress_listing(const HttpRequest& request, HttpResponse& response) {
  constexpr size_t kShortBytes = 4096;
  const std::string* const type = response.header("Content-Type");
  if (response.body.size() <= kShortBytes || type == nullptr || *type != "application/json") return;
  response.headers.emplace_back("Vary", "Accept-Encoding");
  if (!accepts_gzip(request)) return;
  response.body = gzipped(response.body);
  response.headers.emplace_back("Content-Encoding", "gzip");
}

}  // namespace

Front::Front(Bus& bus, Crew& crew, ReadConsole read_console, bool spreads_reads,
             std::string buckets_root)
    : bus_(bus),
      crew_(crew),
      read_console_(std::move(read_console)),
      buckets_root_(std::move(buckets_root)),
      sessions_(bus, spreads_reads, crew.sessions),
      downloads_(crew.downloads),
      dav_(bus, sessions_) {}

void Front::use(s3::Front& s3, Listening listening) {
  s3_ = &s3;
  listening_ = std::move(listening);
}

Result<std::shared_ptr<Session>> Front::session_of(const HttpRequest& request,
                                                   Admission admission) {
  if (const auto token = request.authorization("bearer")) return sessions_.of_ticket(*token);
  if (!request.header("authorization").empty()) {
    return Error{Code::login_needed, "of Authorization only Bearer TICKET is understood"};
  }
  const std::string cookie = request.cookie(kCookieName);
  if (cookie.empty()) return sessions_.guest();
  std::shared_ptr<Session> session = sessions_.of_cookie(cookie);
  if (session == nullptr) {
    return Error{Code::login_needed, "you are no longer logged in; log in again"};
  }
  if (changes(request) && admission != Admission::form &&
      request.header("x-csrf") != session->csrf) {
    return Error{Code::denied,
                 "the header X-CSRF is not that of the session, which GET /api/v1/session tells"};
  }
  return session;
}

Call Front::call_for(std::shared_ptr<HttpRequest> request) {
  Call call;
  call.request = std::move(request);
  call.session = sessions_.guest();
  call.buckets_root = buckets_root_;
  call.sessions = &sessions_;
  call.heads = &heads_;
  call.fsck = &fsck_;
  call.s3 = s3_;
  call.listening = &listening_;
  call.uploads = &uploads_;
  call.downloads = &downloads_;
  call.read_metrics = [this](Client& client) {
    return collect_metrics(client, crew_.traffic, sessions_.size(), crew_.downloads, census_);
  };
  call.secure = call.request->secure;
  return call;
}

Answered Front::serve(Match match, std::shared_ptr<HttpRequest> request) {
  DFS_CO_CHECK(check_no_controls(request->path));  // only WebDAV and S3 take them
  if (match.route == nullptr) {
    if (match.allowed.empty() && !changes(*request)) {
      co_return answer_with_console(*request, read_console_);
    }
    const Error missing{Code::not_found, "there is no " + request->method + " " + request->path};
    if (match.allowed.empty()) co_return missing;
    HttpResponse response = error_response(missing);
    response.status = 405;
    response.headers.emplace_back("Allow", match.allowed);
    co_return response;
  }
  DFS_CO_VALUE(match.path, path_of_text(match.path));
  if (const char* why = match.path.starts_with('/') ? bad_path(match.path) : nullptr) {
    co_return Error{Code::bad_name, match.path + ": " + why};
  }
  const Admission admission = match.route->admission;
  const Result<std::shared_ptr<Session>> session = session_of(*request, admission);
  if (!session && admission != Admission::anybody) co_return session.error();
  DFS_CO_CHECK(check_conditions_known(*match.route, *request));
  Call call = call_for(request);
  if (session) call.session = *session;
  DFS_CO_CHECK(request->take_share(call.session->party_of(*request)));
  call.path = std::move(match.path);
  call.name = std::move(match.name);
  HttpResponse response = response_of(DFS_AWAIT(match.route->answer.flow(call)));
  const std::string& cookie = call.session->cookie;
  if (response.status == 401 && admission != Admission::anybody) {
    sessions_.end(call.session);
  } else if (!cookie.empty() && cookie != request->cookie(kCookieName) &&
             response.header("Set-Cookie") == nullptr) {
    response.headers.emplace_back("Set-Cookie", session_cookie(cookie, *request));
  }
  co_return response;
}

Task<HttpResponse> Front::answer(std::shared_ptr<HttpRequest> request) {
  const Instant begun = bus_.now();
  std::string operation = "other";
  HttpResponse response;
  const bool tus = is_for_tus(*request);
  // WebDAV clients ask the top with OPTIONS, and follow no redirect.
  if (request->path.empty() && changes(*request)) request->path = "/";
  if (tus) override_method(*request);
  if (closed_) {
    response = error_response(Error{Code::stopping, "the gateway stops", {}, 1000});
  } else if (request->path.empty()) {  // the page names its files relative to the last slash
    response = HttpResponse{308, {{"Location", request->prefix + "/"}}};
  } else if (changes(*request) && is_foreign(*request)) {
    response = error_response(foreign_page());
  } else if (tus && wants_other_tus(*request)) {
    response = other_tus_refusal();
  } else if (dav::Front::serves(*request)) {
    operation = dav::Front::operation_of(*request);
    response = DFS_AWAIT(dav_.answer(call_for(request)));
  } else {
    Match match = find_route(request->method, request->path);
    if (match.route != nullptr)
      operation = std::string(match.route->method) + " " + match.route->path;
    response = response_of(DFS_AWAIT(serve(std::move(match), request)));
    compress_listing(*request, response);
  }
  crew_.traffic.note(operation, response.status, bus_.now() - begun);
  if (tus) add_tus_headers(response);
  response.headers.emplace_back("X-Content-Type-Options", "nosniff");
  response.headers.emplace_back("Referrer-Policy", "no-referrer");
  if (response.header("Content-Security-Policy") == nullptr) {
    response.headers.emplace_back("Content-Security-Policy", kContentPolicy);
  }
  co_return response;
}

}  // namespace dfs::gateway
