// The hours, days, weeks, months and years of a schedule: pure decisions about times of the log.
#pragma once

#include <vector>

#include "messages/doors/schedules.h"

namespace dfs {

// Whether a period that the schedule keeps has begun between the two times.
bool has_new_period(const KeptPeriods& keep, int64_t before_ms, int64_t now_ms);
// For each snapshot whether it stays. The times are in the order in which they were made.
std::vector<bool> snapshots_that_stay(const KeptPeriods& keep,
                                      const std::vector<int64_t>& times_ms);

}  // namespace dfs
