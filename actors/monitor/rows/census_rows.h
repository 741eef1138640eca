// The rows by which a loss outlives its leader (../census.md).
#pragma once

#include "actors/monitor/rows/pack_rows.h"

namespace dfs {

// It stands for the content that a restore from the vault could not bring to any band.
inline constexpr GroupId kBandOfAbsent = UINT32_MAX;

// A band that may lack blocks, even if its holders count as complete.
struct SuspectRow {
  static constexpr bool kVersioned = false;
  GroupId band = 0;
  LogIndex since = 0;    // only a count that begins after this entry can clear it
  bool accepts = false;  // the next count gives up what it finds lost
  DFS_FIELDS(band, since, accepts)
};

namespace keys {

inline constexpr const char* kSuspects = "census-suspect/";
inline constexpr const char* kGivenUpBands = "census-given-up/";  // likewise with a SuspectRow

inline std::string suspect(GroupId band) {
  return numbered(kSuspects, band);
}

}  // namespace keys

// Only from kFencingLevel on.
inline Result<void> suspect_band(PendingRows& rows, GroupId band, bool accepts = false) {
  DFS_VALUE(const auto former, rows.get<SuspectRow>(keys::suspect(band)));
  rows.put(keys::suspect(band),
           SuspectRow{band, rows.index(), accepts || (former && former->accepts)});
  return {};
}

}  // namespace dfs
