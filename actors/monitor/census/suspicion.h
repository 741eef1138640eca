// Where blocks may have no copy within reach, and why. It reads no file and asks no node.
#pragma once

#include <array>
#include <map>
#include <set>

#include "actors/monitor/leader/leadership.h"
#include "actors/monitor/rows/census_rows.h"

namespace dfs {

struct Suspicion {
  // `unreached`: nodes that send heartbeats, but do not answer.
  static Result<Suspicion> of(const Leadership& head, const std::set<NodeId>& unreached);

  bool accepts(GroupId band) const { return marks.contains(band) && marks.at(band).accepts; }
  // Whether a count for this suspicion has also judged all that the later one knows.
  bool covers(const Suspicion& later) const { return std::ranges::includes(facts, later.facts); }

  std::set<GroupId> bands;
  std::map<GroupId, SuspectRow> marks;
  // A band, one of its holders or 0, and numbers that change when the verdict may change.
  using Fact = std::array<uint64_t, 7>;
  std::set<Fact> facts;
  bool alarms = false;  // it has another cause than an accepted loss
};

}  // namespace dfs
