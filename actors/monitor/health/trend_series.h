// Adds to the series of the trends, and joins them. Pure functions.
#pragma once

#include <map>
#include <string>

#include "messages/cluster/trends.h"

namespace dfs {

// Adds a measurement to each series, and drops the points that are too old or lie in the future.
void add_measurement(Trends& trends, const TrendPoint& measured);
// Of two points for one step, the one that covers more time stays. No count shrinks.
void join_trends(Trends& into, const Trends& other, int64_t now_ms);

// How much some counters have grown together. Each counts from the start of its process.
class CounterGrowth {
 public:
  using Counters = std::map<std::string, uint64_t>;
  // Since the last call. A counter that was not there then adds nothing.
  uint64_t take(Counters now);

 private:
  Counters before_;
};

}  // namespace dfs
