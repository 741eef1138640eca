// A restore makes all earlier numbers of objects unknown (ContentRow::unknown_below). But its state
// was sure of some: those that it had settled. Of these, one without a row stays dead.
#pragma once

#include <algorithm>
#include <vector>

#include "actors/monitor/rows/commands.h"

namespace dfs {

struct SettledBeforeRow {
  static constexpr bool kVersioned = false;
  std::vector<ObjectRange> ranges;  // at most one for each restore
  bool has(ObjectId id) const {
    return std::ranges::any_of(ranges, [id](const ObjectRange& range) {
      return id >= range.first && id - range.first < range.count;
    });
  }
  DFS_FIELDS(ranges)
};

namespace keys {
inline constexpr const char* kSettledBefore = "settled-before";
}

}  // namespace dfs
