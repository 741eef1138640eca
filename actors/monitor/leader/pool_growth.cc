#include "actors/monitor/leader/pool_growth.h"

namespace dfs {

void PoolGrowth::look() {
  const ClusterMap& map = head_.cluster.map();
  if (proposing_ || !head_.works() || head_.cluster.level() < kServersLevel) return;
  if (!head_.settings.growth.applies_to(map.nodes.size())) return;
  const std::optional<GrowPool> command = pool_to_grow(map, sizes_, head_.settings.growth);
  if (!command) return;
  proposing_ = true;
  head_.bus.log(Level::info, "pool grows",
                {{"pool", command->pool}, {"groups", 2 * command->groups}});
  head_.service.propose(*command, [this](const Result<Outcome>& outcome) {
    proposing_ = false;
    if (!outcome) head_.command_failed("GrowPool", outcome.error());
  });
}

// Content moves only once, when its pool has all the groups that it will get.
void PoolGrowth::measured(GroupBytes sizes, bool may_move) {
  const ClusterMap& map = head_.cluster.map();
  sizes_ = std::move(sizes);
  crowding_ = crowding_of(map, sizes_, head_.settings.growth);
  may_move_ = may_move && !pool_to_grow(map, sizes_, head_.settings.growth);
  if (crowding_.has_excess && may_spread()) on_excess_();
}

// An older node could delete a stray that a move has just accepted as its copy.
bool PoolGrowth::may_spread() const {
  return may_move_ && head_.cluster.serves_whole_blocks();
}

}  // namespace dfs
