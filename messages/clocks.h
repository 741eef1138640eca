// What is said of clocks that are wrong.
#pragma once

#include <cstdint>
#include <string>

#include "messages/result.h"

namespace dfs {

// Clocks of machines differ; by no more than this it matters to nobody.
inline constexpr int64_t kClockSkewMs = 30'000;
// The end of what lasts for ever: the last day of the year 9999.
inline constexpr int64_t kNoEndMs = 253'402'214'400'000;

// For a person, in one unit: "365 days", "3 hours", "40 seconds".
std::string span_text(int64_t ms);

// Of an error that depends on the time (cause `now_ms`: what it was for who judged): when the clock
// here shows another time, `own_ms`, the error tells of that, with the cause `clock_ahead_ms`.
// Others are returned as they are.
Error told_of_clocks(Error error, int64_t own_ms);

}  // namespace dfs
