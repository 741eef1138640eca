// Times as people write them, and as other programs print them.
#pragma once

#include <cstdint>
#include <string_view>

#include "messages/result.h"

namespace dfs::cli {

int64_t wall_ms();  // Unix time, now

// The first and the last ms of what was named, in Unix time.
struct TimeSpan {
  int64_t first_ms = 0;
  int64_t last_ms = 0;
  uint32_t first_ns = 0;  // what first_ms leaves out: 0 to 999,999
};

// Reads
//   an age      "90s", "2h", "3d ago", "5 min ago", "1w"
//   a word      "now", "today", "yesterday", with a time of day if wanted: "yesterday 10:15"
//   a time      "10:15" and "3pm" of today, "2026-01-31", "2026-01-31 10:15:30", "Dec 21" (the last
//   one),
//               "21.12.2026", "Tue Dec 22 10:10:58 UTC 2026", "Mon, 21 Dec 2026 10:15:30 +0100",
//               "2026-01-31T09:15:30.250Z", "@1797617630"
// Times are local unless an offset, Z or UTC follows. `usage` for anything else, and for what may
// be two things, with both readings.
Result<TimeSpan> parse_time(std::string_view text, int64_t now_ms);

}  // namespace dfs::cli
