// The conversation "moments": a reader of several files makes sure that they are of one moment. The
// monitor answers.
//
// A mount amends its unfinished version (slices.h). That changes each moment since the version
// began. A moment is whole if no version of it was amended later. These are always whole: a
// snapshot, the entry of FinishAllVersions, and the end of each period of kUnfinishedMsMax.
#pragma once

#include <string>

#include "messages/doors/slices.h"
#include "messages/feature_levels.h"

namespace dfs {

inline constexpr uint32_t kWholeMomentsLevel = kFencingLevel;

// The periods count from the start of Unix time.
constexpr int64_t version_period_of(int64_t time_ms) {
  return time_ms / kUnfinishedMsMax;
}

struct MomentChecked {
  bool may_change = false;  // until a FinishAllVersions
  LogIndex last = 0;        // of a time that has not ended: its last entry so far
  LogIndex next = 0;        // ask again with `after` = this; 0: the check is complete
  DFS_NUMBERED_MESSAGE(MomentChecked, 255, may_change, last, next)
};
// Tells whether a moment may still change. Error: `conflict` if it is not whole below `top`.
struct CheckMoment {
  Moment at = {};
  std::string top = {};  // a directory of that moment; empty: the moment need not be whole
  LogIndex after = 0;
  using Reply = MomentChecked;
  const char* invalid() const { return top.empty() ? nullptr : bad_path(top); }
  DFS_NUMBERED_MESSAGE(CheckMoment, 254, at, top, after)
};

struct VersionsFinished {
  Receipt receipt = {};
  DFS_NUMBERED_MESSAGE(VersionsFinished, 257, receipt)
};
// Finishes the present version of each file. So no moment up to this entry changes any more.
struct FinishAllVersions {
  using Reply = VersionsFinished;
  DFS_NUMBERED_MESSAGE(FinishAllVersions, 256)
};

}  // namespace dfs
