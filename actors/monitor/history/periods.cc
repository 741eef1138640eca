#include "actors/monitor/history/periods.h"

#include <chrono>

namespace dfs {

namespace {

// The numbers of the periods that have this time, in the order of KeptPeriods::Counts.
std::array<int64_t, 5> periods_at(int64_t ms) {
  constexpr int64_t kDaysFromMonday = 3;  // to the first day of 1970
  const int64_t hour = ms / 3'600'000;
  const int64_t day = hour / 24;
  const std::chrono::year_month_day date{std::chrono::sys_days(std::chrono::days(day))};
  const int64_t year = static_cast<int>(date.year());
  return {hour, day, (day + kDaysFromMonday) / 7, year * 12 + static_cast<unsigned>(date.month()),
          year};
}

}  // namespace

bool has_new_period(const KeptPeriods& keep, int64_t before_ms, int64_t now_ms) {
  const KeptPeriods::Counts counts = keep.counts();
  for (size_t kind = 0; kind < counts.size(); ++kind) {
    if (counts[kind] != 0 && periods_at(before_ms)[kind] != periods_at(now_ms)[kind]) return true;
  }
  return false;
}

// It counts snapshots, and not ages. So neither an outage nor a wrong clock ends them all.
std::vector<bool> snapshots_that_stay(const KeptPeriods& keep,
                                      const std::vector<int64_t>& times_ms) {
  std::vector<bool> stays(times_ms.size());
  KeptPeriods::Counts left = keep.counts();
  for (size_t i = times_ms.size(); i-- > 0;) {
    const auto own = periods_at(times_ms[i]);
    const auto earlier = periods_at(times_ms[i == 0 ? 0 : i - 1]);
    for (size_t kind = 0; kind < left.size(); ++kind) {
      const bool is_first = i == 0 || own[kind] != earlier[kind];
      if (!is_first || left[kind] == 0) continue;
      --left[kind];
      stays[i] = true;
    }
  }
  return stays;
}

}  // namespace dfs
