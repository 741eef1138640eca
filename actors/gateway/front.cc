#include "actors/gateway/front.h"

#include <algorithm>
#include <cstdio>

#include "actors/gateway/conditions.h"
#include "actors/gateway/console.h"
#include "messages/crc32c.h"
#include "messages/path_text.h"

namespace dfs::gateway {

namespace {

constexpr std::string_view kCookieName = "zdfs=";

// Of the console and of everything else that says nothing of its own.
constexpr const char* kContentPolicy =
    "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' blob: data:; "
    "media-src 'self' blob:; connect-src 'self'; font-src 'self'; manifest-src 'self'; "
    "form-action 'self'; base-uri 'none'; frame-ancestors 'none'";

bool has_header(const HttpResponse& response, std::string_view name) {
  return std::any_of(response.headers.begin(), response.headers.end(),
                     [&](const auto& header) { return header.first == name; });
}

std::string cookie_of(const HttpRequest& request) {
  const std::string cookies = request.header("cookie");
  for (size_t at = 0; at < cookies.size();) {
    const size_t end = std::min(cookies.find(';', at), cookies.size());
    const std::string_view cookie = std::string_view(cookies).substr(at, end - at);
    if (cookie.starts_with(kCookieName)) return std::string(cookie.substr(kCookieName.size()));
    at = std::min(cookies.find_first_not_of("; ", end), cookies.size());
  }
  return {};
}

bool changes(const HttpRequest& request) {
  return request.method != "GET" && request.method != "HEAD";
}

// A page of somebody else must not act in the name of who looks at it. Browsers tell where a page
// is from; programs do not, and need not.
bool is_foreign(const HttpRequest& request) {
  const std::string origin = request.header("origin");
  const size_t host = origin.find("://");
  if (origin.empty()) return false;
  return host == origin.npos || origin.substr(host + 3) != request.header("host");
}

}  // namespace

Front::Front(Bus& bus, Traffic& traffic, bool secure, ReadConsole read_console)
    : bus_(bus),
      traffic_(traffic),
      secure_(secure),
      read_console_(std::move(read_console)),
      sessions_(bus) {}

Result<std::shared_ptr<Session>> Front::session_of(const HttpRequest& request) {
  const std::string shown = request.header("authorization");
  constexpr std::string_view kBearer = "Bearer ";
  if (shown.starts_with(kBearer)) return sessions_.of_ticket(shown.substr(kBearer.size()));
  if (!shown.empty()) {
    return Error{Code::login_needed, "of Authorization only Bearer TICKET is understood"};
  }
  const std::string cookie = cookie_of(request);
  if (cookie.empty()) return sessions_.guest();
  std::shared_ptr<Session> session = sessions_.of_cookie(cookie);
  if (session == nullptr) {
    return Error{Code::login_needed, "you are no longer logged in; log in again"};
  }
  if (changes(request) && request.header("x-csrf") != session->csrf) {
    return Error{Code::denied,
                 "the header X-CSRF is not that of the session, which GET /api/v1/session tells"};
  }
  return session;
}

HttpResponse Front::console(const HttpRequest& request) const {
  const std::string path = request.path == "/" ? "/index.html" : request.path;
  HttpResponse response;
  if (read_console_) {
    Result<std::string> bytes = read_console_(path);
    if (!bytes) return error_response(bytes.error());
    response.body = std::move(*bytes);
  } else {
    const ConsoleFile* const file = find_console_file(path);
    if (file == nullptr) {
      return error_response(Error{Code::not_found, "there is nothing at " + path});
    }
    response.body = file->bytes;
  }
  char etag[16];
  std::snprintf(etag, sizeof etag, "\"%08x\"", crc32c(response.body));
  response.headers = {
      {"Content-Type", console_type(path)}, {"ETag", etag}, {"Cache-Control", "no-cache"}};
  if (names_etag(request.header("if-none-match"), etag, Comparison::weak)) {
    response.status = 304;
    response.content_size = response.body.size();
    response.body.clear();
  }
  return response;
}

Task<HttpResponse> Front::serve(Match match, std::shared_ptr<HttpRequest> request) {
  if (closed_) co_return error_response(Error{Code::stopping, "the gateway stops", {}, 1000});
  if (match.route == nullptr) {
    if (match.allowed.empty() && !changes(*request)) co_return console(*request);
    HttpResponse response = error_response(
        Error{Code::not_found, "there is no " + request->method + " " + request->path});
    if (match.allowed.empty()) co_return response;
    response.status = 405;
    response.headers.emplace_back("Allow", match.allowed);
    co_return response;
  }
  Result<std::string> path = path_of_text(match.path);
  if (!path) co_return error_response(path.error());
  match.path = std::move(*path);
  if (const char* why = match.path.starts_with('/') ? bad_path(match.path) : nullptr) {
    co_return error_response(Error{Code::bad_name, match.path + ": " + why});
  }
  if (changes(*request) && is_foreign(*request)) {
    co_return error_response(Error{Code::denied, "a page of another site asks for this"});
  }
  Result<std::shared_ptr<Session>> session = session_of(*request);
  // Whoever logs in shows what was good once.
  const bool entering = match.route->answer == log_in || match.route->answer == sign_up;
  if (!session && !entering) co_return error_response(session.error());
  Call call;
  call.request = std::move(request);
  call.session = session ? *session : sessions_.guest();
  call.path = std::move(match.path);
  call.sessions = &sessions_;
  call.uploads = &uploads_;
  call.downloads = &downloads_;
  call.traffic = &traffic_;
  call.secure = secure_;
  co_return DFS_AWAIT(match.route->answer(std::move(call)));
}

Task<HttpResponse> Front::answer(std::shared_ptr<HttpRequest> request) {
  const Instant begun = bus_.now();
  Match match = find_route(request->method, request->path);
  const std::string operation =
      match.route == nullptr ? "other" : std::string(match.route->method) + " " + match.route->path;
  HttpResponse response = DFS_AWAIT(serve(std::move(match), std::move(request)));
  traffic_.note(operation, response.status, bus_.now() - begun);
  response.headers.emplace_back("X-Content-Type-Options", "nosniff");
  response.headers.emplace_back("Referrer-Policy", "no-referrer");
  if (!has_header(response, "Content-Security-Policy")) {
    response.headers.emplace_back("Content-Security-Policy", kContentPolicy);
  }
  co_return response;
}

}  // namespace dfs::gateway
