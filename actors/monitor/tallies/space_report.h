// What takes the space, by the tallies. The rows that it reads do not grow with the names.
#pragma once

#include <optional>

#include "actors/monitor/rows/tally_rows.h"
#include "messages/cluster/space.h"

namespace dfs {

// A directory is named in the place of the one above it when it has nearly all of that.
inline constexpr double kNearlyAll = 0.8;

// The tallies do not know what snapshots need. So that part comes from `of_snapshots`.
Result<SpaceReport> space_report(Rows& rows, const TotalsRow& totals,
                                 const SpaceReport& of_snapshots);

}  // namespace dfs
