#include "actors/gateway/handlers.h"

#include <charconv>

#include "actors/gateway/views.h"

namespace dfs::gateway {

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

Task<Result<std::string>> json_body(Call call) {
  const Error too_large{Code::too_large, "the body is longer than 64 KiB"};
  RequestBody& body = *call.request->body;
  if (body.size() != RequestBody::kUnknownSize && body.size() > kJsonBytesMax) co_return too_large;
  std::string text = DFS_AWAIT(body.read(kJsonBytesMax + 1));
  if (text.size() > kJsonBytesMax) co_return too_large;
  co_return text;
}

LockOptions lock_options() {
  LockOptions options;
  options.take = true;
  options.wait = std::chrono::seconds(5);
  return options;
}

Result<uint64_t> number_of(const HttpRequest& request, std::string_view name, uint64_t otherwise,
                           uint64_t max) {
  const std::string text = request.parameter(name);
  if (text.empty()) return otherwise;
  uint64_t number = 0;
  const char* const end = text.data() + text.size();
  const auto [stop, error] = std::from_chars(text.data(), end, number);
  if (error == std::errc() && stop == end && number <= max) return number;
  return Result<uint64_t>(Code::invalid, std::string(name) + "=" + text +
                                             " is not a number up to " + std::to_string(max));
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

}  // namespace dfs::gateway
