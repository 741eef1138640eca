// The conversation "schedules": snapshots that the cluster makes and deletes by itself. All of it
// needs feature level 11.
//
//   anyone → monitor:  SetSnapshotSchedule → SnapshotScheduled
//                      ListSnapshotSchedules → SnapshotScheduleList
#pragma once

#include <array>
#include <string>
#include <string_view>
#include <vector>

#include "messages/namespace.h"

namespace dfs {

inline constexpr size_t kSchedulesMax = 1000;      // of a cluster
inline constexpr uint32_t kKeptPeriodsMax = 1000;  // of one schedule, all kinds together

// The first snapshot of each of so many last hours, days and so on stays. Only periods with a
// snapshot count. They are those of UTC, and a week begins on Monday.
struct KeptPeriods {
  uint32_t hours = 0;
  uint32_t days = 0;
  uint32_t weeks = 0;
  uint32_t months = 0;
  uint32_t years = 0;
  using Counts = std::array<uint32_t, 5>;  // in this order

  static KeptPeriods of(const Counts& all) { return {all[0], all[1], all[2], all[3], all[4]}; }
  // Reads "24h,30d,4w,12m,2y". Error: `usage`.
  static Result<KeptPeriods> parse(std::string_view text);
  Counts counts() const { return {hours, days, weeks, months, years}; }
  bool is_empty() const { return counts() == Counts(); }
  std::string text() const;  // as parse() reads it
  const char* invalid() const;
  DFS_FIELDS(hours, days, weeks, months, years)
};

struct SnapshotScheduled {
  Receipt receipt;
  DFS_MESSAGE(SnapshotScheduled, receipt)
};
// Gives a path a schedule, or another one. An empty `keep` ends it, and its snapshots stay. For the
// owner of the directory and administrators. Errors: `too_large`, there are 1000; `not_found`.
struct SetSnapshotSchedule {
  std::string path;
  KeptPeriods keep = {};
  using Reply = SnapshotScheduled;
  const char* invalid() const {
    const char* why = bad_path(path);
    return why != nullptr ? why : keep.invalid();
  }
  DFS_MESSAGE(SetSnapshotSchedule, path, keep)
};

struct SnapshotSchedule {
  std::string path;
  KeptPeriods keep = {};
  std::string by = {};       // who has set it; empty where nobody logs in
  int64_t last_ms = 0;       // of its last snapshot; 0: none yet
  std::string trouble = {};  // why it can make none now
  DFS_FIELDS(path, keep, by, last_ms, trouble)
};
struct SnapshotScheduleList {
  std::vector<SnapshotSchedule> schedules;  // by path
  std::string next = {};                    // ask again with `after` = this; empty: these were all
  DFS_MESSAGE(SnapshotScheduleList, schedules, next)
};
// The asker's own schedules, and those of directories that the asker may read.
struct ListSnapshotSchedules {
  std::string after = {};
  using Reply = SnapshotScheduleList;
  const char* invalid() const { return after.size() > kPathBytesMax ? "after is long" : nullptr; }
  DFS_MESSAGE(ListSnapshotSchedules, after)
};

}  // namespace dfs
