#include "messages/clocks.h"

#include <charconv>
#include <cstdlib>
#include <utility>

namespace dfs {

std::string span_text(int64_t ms) {
  constexpr std::pair<int64_t, const char*> kUnits[] = {
      {86'400'000, " day"}, {3'600'000, " hour"}, {60'000, " minute"}, {1000, " second"}};
  const int64_t span = std::abs(ms);
  for (const auto& [unit, name] : kUnits) {
    // "90 minutes" tells more than "1 hour".
    if (span < 2 * unit && unit > 1000) continue;
    const int64_t count = span / unit;
    return std::to_string(count) + name + (count == 1 ? "" : "s");
  }
  return {};
}

Error told_of_clocks(Error error, int64_t own_ms) {
  const auto told = error.cause.find("now_ms");
  if (told == error.cause.end()) return error;
  int64_t now_ms = 0;
  const std::string& digits = told->second;
  std::from_chars(digits.data(), digits.data() + digits.size(), now_ms);
  const int64_t ahead_ms = own_ms - now_ms;
  if (now_ms == 0 || std::abs(ahead_ms) <= kClockSkewMs) return error;
  if (error.code == Code::login_needed) error.code = Code::denied;
  error.text = "the clock of this machine is " + span_text(ahead_ms) +
               (ahead_ms > 0 ? " ahead of" : " behind") +
               " that of the heads; set the one that is wrong, then try again (" + error.text + ")";
  error.cause["clock_ahead_ms"] = std::to_string(ahead_ms);
  return error;
}

}  // namespace dfs
