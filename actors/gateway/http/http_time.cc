#include "actors/gateway/http/http_time.h"

#include <array>
#include <charconv>
#include <cstdio>
#include <cstdlib>
#include <ctime>

namespace dfs::gateway {

namespace {

constexpr int64_t kSecond = 1'000'000'000;

int64_t floored(int64_t value, int64_t unit) {
  return value / unit - (value % unit < 0 ? 1 : 0);
}

int year_of(int64_t unix_ms) {
  const std::time_t seconds = seconds_of(unix_ms);
  std::tm parts{};
  gmtime_r(&seconds, &parts);
  return parts.tm_year + 1900;
}

// Two digits are the year of this century, unless that is more than 50 years ahead.
int full_year(int two_digits, int now) {
  const int year = now - now % 100 + two_digits;
  return year > now + 50 ? year - 100 : year;
}

}  // namespace

int64_t seconds_of(int64_t unix_ms) {
  return floored(unix_ms, 1000);
}

std::string http_date(int64_t unix_ms) {
  const std::time_t seconds = seconds_of(unix_ms);
  std::tm parts{};
  gmtime_r(&seconds, &parts);
  std::array<char, 40> text{};
  std::strftime(text.data(), text.size(), "%a, %d %b %Y %H:%M:%S GMT", &parts);
  return text.data();
}

std::optional<int64_t> seconds_of_date(std::string_view text, int64_t now_ms) {
  const std::string date(text);
  for (const char* const format :
       {"%a, %d %b %Y %H:%M:%S GMT", "%a, %d-%b-%y %H:%M:%S GMT", "%a %b %d %H:%M:%S %Y"}) {
    std::tm parts{};
    const char* const end = strptime(date.c_str(), format, &parts);
    if (end == nullptr || *end != '\0') continue;
    if (std::string_view(format).contains("%y")) {
      parts.tm_year = full_year(parts.tm_year % 100, year_of(now_ms)) - 1900;
    }
    const int day = parts.tm_mday;
    const std::time_t seconds = timegm(&parts);
    // The 31st of February would be in March.
    return parts.tm_mday == day ? std::optional<int64_t>(seconds) : std::nullopt;
  }
  return std::nullopt;
}

std::string unix_time(int64_t ns) {
  // As ns_of_unix_time() reads it: -0.5 is half a second before 1970.
  std::array<char, 40> text{};
  std::snprintf(text.data(), text.size(), "%s%lld.%09lld", ns < 0 ? "-" : "",
                std::abs(static_cast<long long>(ns / kSecond)),
                std::abs(static_cast<long long>(ns % kSecond)));
  return text.data();
}

Result<int64_t> ns_of_unix_time(std::string_view text) {
  const Error bad{Code::invalid,
                  "`" + std::string(text) +
                      "` is no time: it is to be seconds since 1970, as 1700000000 or "
                      "1700000000.123456789"};
  const size_t point = std::min(text.find('.'), text.size());
  const std::string_view whole = text.substr(0, point);
  const std::string_view fraction = text.substr(std::min(point + 1, text.size()));
  int64_t seconds = 0;
  const auto [end, error] = std::from_chars(whole.begin(), whole.end(), seconds);
  if (error != std::errc() || end != whole.end()) return bad;
  const bool has_fraction = point < text.size();
  if (has_fraction && (fraction.empty() || fraction.size() > 9)) return bad;
  int64_t ns = 0;
  for (size_t i = 0; i < 9; ++i) {
    const char digit = i < fraction.size() ? fraction[i] : '0';
    if (digit < '0' || digit > '9') return bad;
    ns = ns * 10 + (digit - '0');
  }
  int64_t total = 0;
  const bool negative = whole.starts_with('-');  // "-0.5" too
  if (__builtin_mul_overflow(seconds, kSecond, &total) ||
      __builtin_add_overflow(total, negative ? -ns : ns, &total)) {
    return bad;
  }
  return total;
}

}  // namespace dfs::gateway
