// Remembers the pools of this node's groups. No block names its pool, so this is all that a rebuild
// or a restore can learn of a pool that the heads have forgotten.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "actors/storage/membership.h"
#include "actors/storage/volumes.h"
#include "broker/task.h"
#include "messages/rebuild.h"

namespace dfs::storage {

// What `before` becomes with this map. A group that the map has not placed stays while it is
// `held`.
std::vector<PoolHint> remembered_pools(const std::vector<PoolHint>& before, const ClusterMap& map,
                                       const std::vector<GroupId>& held);

class PoolMemory {
 public:
  PoolMemory(Bus& bus, Disk& disk, Volumes& store, const Membership& membership)
      : bus_(bus), disk_(disk), store_(store), membership_(membership) {}

  void begin() { scope_.spawn(keep()); }
  void stop() { scope_.clear(); }
  void map_changed();
  // With the groups that have blocks here.
  std::vector<PoolHint> hints() const;

 private:
  Task<void> keep();
  Task<void> load();
  Task<Result<void>> save(std::string bytes);

  Bus& bus_;
  Disk& disk_;
  Volumes& store_;
  const Membership& membership_;
  std::vector<PoolHint> pools_;
  std::string saved_;  // as the files have them
  bool is_stale_ = true;
  Signal news_;
  TaskScope scope_;  // last: its flow uses all of the above
};

}  // namespace dfs::storage
