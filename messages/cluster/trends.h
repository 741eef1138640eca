// The conversation "trends": space, traffic and requests over the last hour, day and month.
//
//   administrator → monitor:  GetTrends → Trends
//   monitor → monitor:        ShareTrends → Trends, from each follower every 10 s
//
// Trends are in no log, so an idle cluster stays idle. The leader measures, and each head keeps a
// copy in a file.
#pragma once

#include <array>
#include <vector>

#include "messages/message.h"

namespace dfs {

// One step of a series. A step in which no head led has no point.
struct TrendPoint {
  int64_t time_ms = 0;      // of its last measurement
  uint64_t covered_ms = 0;  // the three counts below are of so much time
  uint64_t used_bytes = 0;  // of all storage nodes, at `time_ms`
  uint64_t total_bytes = 0;
  uint64_t bytes_written = 0;  // by storage nodes, with copies and repairs
  uint64_t bytes_read = 0;
  uint64_t requests = 0;  // about files, that the heads have answered
  bool operator==(const TrendPoint&) const = default;
  DFS_FIELDS(time_ms, covered_ms, used_bytes, total_bytes, bytes_written, bytes_read, requests)
};
using TrendPoints = std::vector<TrendPoint>;  // the oldest first

// The series of the cluster, as the leader has them.
struct Trends {
  int64_t time_ms = 0;  // now, by the clock of the heads
  TrendPoints hour = {};
  TrendPoints day = {};
  TrendPoints month = {};
  DFS_MESSAGE(Trends, time_ms, hour, day, month)
};

struct TrendRange {
  const char* name;
  TrendPoints Trends::*points;
  int64_t step_ms;
  size_t steps;
  constexpr int64_t span_ms() const { return step_ms * static_cast<int64_t>(steps); }
};
inline constexpr std::array<TrendRange, 3> kTrendRanges = {
    {{"hour", &Trends::hour, 30'000, 120},
     {"day", &Trends::day, 600'000, 144},
     {"month", &Trends::month, 14'400'000, 180}}};

// Asks the leader for the series.
struct GetTrends {
  using Reply = Trends;
  DFS_MESSAGE(GetTrends)
};

// A follower shows its series. The leader fills its gaps with them, and answers with the result.
struct ShareTrends {
  Trends known = {};
  using Reply = Trends;
  const char* invalid() const {
    for (const TrendRange& range : kTrendRanges) {
      if ((known.*range.points).size() > range.steps) return "a series has too many points";
    }
    return nullptr;
  }
  DFS_MESSAGE(ShareTrends, known)
};

}  // namespace dfs
