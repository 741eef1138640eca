#include "messages/doors/schedules.h"

#include <algorithm>
#include <charconv>
#include <numeric>

namespace dfs {

namespace {
constexpr std::string_view kPeriodLetters = "hdwmy";
}

Result<KeptPeriods> KeptPeriods::parse(std::string_view text) {
  const Error wrong{Code::usage,
                    "'" + std::string(text) +
                        "' does not say how many snapshots stay; give numbers of hours, days, "
                        "weeks, months or years, each once, as in 24h,30d,4w,12m,2y"};
  Counts all = {};
  for (size_t begin = 0; begin <= text.size();) {
    const size_t end = std::min(text.find(',', begin), text.size());
    if (end == begin) return wrong;
    const size_t kind = kPeriodLetters.find(text[end - 1]);
    uint32_t count = 0;
    const auto [behind, error] = std::from_chars(&text[begin], &text[end - 1], count);
    const bool is_number = error == std::errc() && behind == &text[end - 1] && count > 0;
    if (!is_number || kind == std::string_view::npos || all[kind] != 0) return wrong;
    all[kind] = count;
    begin = end + 1;
  }
  if (const char* why = of(all).invalid()) return Error{Code::usage, why};
  return of(all);
}

std::string KeptPeriods::text() const {
  std::string written;
  const Counts all = counts();
  for (size_t kind = 0; kind < all.size(); ++kind) {
    if (all[kind] == 0) continue;
    written += (written.empty() ? "" : ",") + std::to_string(all[kind]) + kPeriodLetters[kind];
  }
  return written;
}

const char* KeptPeriods::invalid() const {
  const Counts all = counts();
  const uint64_t sum = std::accumulate(all.begin(), all.end(), uint64_t{0});
  return sum > kKeptPeriodsMax ? "a schedule keeps at most 1000 snapshots" : nullptr;
}

}  // namespace dfs
