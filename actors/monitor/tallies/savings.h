// What compression saves, in each pool and in one file.
#pragma once

#include <vector>

#include "actors/monitor/rows/cluster_view.h"
#include "actors/monitor/rows/tally_rows.h"

namespace dfs {

inline constexpr size_t kMeasuredSlicesMax = 4096;

// Once for each command: the sums follow the rows of objects and packs.
Result<void> count_savings(PendingRows& rows);
// It reads at most one row for each group and each pool.
Result<std::vector<PoolSavings>> savings_of_pools(Rows& rows, const ClusterView& cluster);

struct FileMeasure {
  uint64_t blocks = 0;       // these two of a file that is one object
  uint64_t block_bytes = 0;  // a move may have changed it
  uint64_t saved_bytes = 0;
};
// A slice saves its share of what its object saves. Empty for more than kMeasuredSlicesMax slices.
Result<FileMeasure> measure_file(Rows& rows, std::vector<Slice> slices);

}  // namespace dfs
