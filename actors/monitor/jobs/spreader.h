// Moves content out of crowded groups, into other groups of the same pool (growth.md). It is a lane
// of the job "move", because only one batch of objects may be under way.
#pragma once

#include <optional>
#include <utility>

#include "actors/monitor/jobs/carrier.h"
#include "actors/monitor/leader/pool_growth.h"
#include "actors/monitor/moves/spread_walk.h"

namespace dfs {

class Spreader {
 public:
  Spreader(const Leadership& head, const PoolGrowth& growth, Carrier& carrier)
      : head_(head), growth_(growth), carrier_(carrier) {}

  bool has_work() const;
  bool is_moving() const { return walk_ && has_moved_; }
  Task<Result<JobStep>> step(JobGate& gate);

 private:
  using Shape = std::pair<size_t, size_t>;  // the numbers of nodes and groups
  Shape shape() const;
  Task<JobStep> carry(MoveBatch batch, JobGate* gate);
  void end_pass();

  const Leadership& head_;
  const PoolGrowth& growth_;
  Carrier& carrier_;
  std::optional<SpreadWalk> walk_;
  bool has_moved_ = false;  // in this pass
  // A pass reads all objects. If it has moved none, the next one waits longer, or for a new shape.
  Backoff rests_{std::chrono::seconds(20), std::chrono::hours(24)};
  Instant rests_until_;
  Shape shape_;
};

}  // namespace dfs
