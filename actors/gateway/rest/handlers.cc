#include "actors/gateway/rest/handlers.h"

#include <charconv>

#include "actors/gateway/common/paths.h"
#include "actors/gateway/rest/views.h"

namespace dfs::gateway {

namespace {

int status_of(Code code) {
  switch (code) {
    case Code::login_needed:
      return 401;
    case Code::denied:
      return 403;
    case Code::not_found:
      return 404;
    case Code::exists:
    case Code::conflict:
    case Code::not_empty:
    case Code::is_directory:
    case Code::not_directory:
    case Code::loop:
    case Code::fenced:
    case Code::deadlock:
    case Code::is_link:
    case Code::cancelled:
      return 409;
    case Code::expired:
      return 410;
    case Code::too_large:
      return 413;
    case Code::locked:
      return 423;
    case Code::busy:
      return 429;
    case Code::no_space:
    case Code::over_quota:
      return 507;
    case Code::unsupported:
      return 501;
    case Code::malformed:
    case Code::invalid:
    case Code::bad_name:
    case Code::usage:
      return 400;
    default:
      return is_retryable(code) || code == Code::too_few_nodes ? 503 : 500;
  }
}

}  // namespace

HttpResponse error_response(const Error& error) {
  HttpResponse response =
      json_response(ErrorView{name_of(error.code), error.text, error.cause}, status_of(error.code));
  if (response.status == 429 || response.status == 503) {
    const uint32_t seconds = std::max(1u, (error.retry_after_ms + 999) / 1000);
    response.headers.emplace_back("Retry-After", std::to_string(seconds));
  }
  // Browsers ask nobody for a password because of it, as they would for Basic.
  if (response.status == 401) {
    response.headers.emplace_back("WWW-Authenticate", "Bearer realm=\"zdfs\"");
  }
  return response;
}

Task<Result<std::string>> small_body(Call call, size_t bytes_max) {
  const Error too_large{Code::too_large,
                        "the body is longer than " + std::to_string(bytes_max / 1024) + " KiB"};
  RequestBody& body = *call.request->body;
  if (body.size() != RequestBody::kUnknownSize && body.size() > bytes_max) co_return too_large;
  std::string text = DFS_AWAIT(body.read(bytes_max + 1));
  if (text.size() > bytes_max) co_return too_large;
  co_return text;
}

LockOptions lock_options() {
  LockOptions options;
  options.take = true;
  options.wait = std::chrono::seconds(5);
  return options;
}

Task<Result<void>> make_parents(Call call) {
  const std::string parent = call.path.substr(0, call.path.rfind('/'));
  if (parent.empty() || !call.request->flag("parents")) co_return Result<void>();
  DFS_AWAIT_OK(call.client().make_dir(MakeDir{parent, true, 0775, {.umask = 022}}));
  co_return Result<void>();
}

Result<uint64_t> number_in(const std::string& text, std::string_view what, uint64_t max) {
  uint64_t number = 0;
  const char* const end = text.data() + text.size();
  const auto [stop, error] = std::from_chars(text.data(), end, number);
  if (error == std::errc() && stop == end && number <= max) return number;
  return Result<uint64_t>(Code::invalid, std::string(what) + "=" + text +
                                             " is not a number up to " + std::to_string(max));
}

Result<uint64_t> number_of(const HttpRequest& request, std::string_view name, uint64_t otherwise,
                           uint64_t max) {
  const std::string text = request.parameter(name);
  return text.empty() ? otherwise : number_in(text, name, max);
}

Result<Moment> moment_of(const HttpRequest& request) {
  std::string text = request.parameter("at");
  Moment moment;
  if (text.empty()) return moment;
  constexpr std::string_view kSnapshot = "snapshot:";
  constexpr std::string_view kEntry = "entry:";
  if (text.starts_with(kSnapshot) && text.size() > kSnapshot.size()) {
    moment.snapshot = text.substr(kSnapshot.size());
    return moment;
  }
  if (text.starts_with(kEntry)) text.erase(0, kEntry.size());
  uint64_t number = 0;
  const char* const end = text.data() + text.size();
  const auto [stop, error] = std::from_chars(text.data(), end, number);
  const std::string_view unit(stop, end - stop);
  if (error != std::errc() || number == 0 || number > INT64_MAX ||
      !(unit.empty() || unit == "ms")) {
    return Result<Moment>(Code::invalid, "at=" + text +
                                             " is neither a log entry, as 4711, nor a time in "
                                             "milliseconds since 1970, as 1767225600000ms, nor "
                                             "snapshot:NAME");
  }
  if (unit.empty()) {
    moment.index = number;
  } else {
    moment.time_ms = static_cast<int64_t>(number);
  }
  return moment;
}

Task<Result<ClusterStatus>> admit_administrator(Call call) {
  DFS_AWAIT_VALUE(ClusterStatus status, call.client().status());
  const std::string& method = call.request->method;
  if (call.session->read_only && method != "GET" && method != "HEAD") {
    co_return Error{Code::denied, "this token may only read; use another one"};
  }
  co_return status;
}

}  // namespace dfs::gateway
