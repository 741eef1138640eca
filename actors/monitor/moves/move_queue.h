// Turns files into batches of objects that must move. It only reads the table.
#pragma once

#include <deque>
#include <map>
#include <vector>

#include "actors/monitor/content/object_pools.h"
#include "actors/monitor/rows/cluster_view.h"

namespace dfs {

struct MoveBatch {
  struct Item {
    ObjectMove move;
    uint64_t bytes = 0;
    ObjectId named = 0;  // as files name the object; 0: it keeps its format
  };
  std::vector<Item> items = {};
  bool of_members = false;  // then all go to one pool, and they fit into one pack
};

// Whether a move into this pool must give the object another format.
Result<bool> needs_rewrite(Rows& rows, const ClusterView& cluster, const ObjectRow& row,
                           PoolId pool);
// A pool that changed during an upload can leave some blocks elsewhere.
bool has_blocks_outside(const ClusterView& cluster, const ObjectRow& row, PoolId pool);

class MoveQueue {
 public:
  static constexpr size_t kSlicesAtOnce = 256;
  static constexpr size_t kBatchObjectsMax = 16;
  static constexpr uint64_t kBatchBytesMax = 16 << 20;  // unless it has one object
  // Members wait for their neighbours, because a move reads their whole pack.
  static constexpr size_t kMembersMax = 16'384;

  // A rule brings no object back to a pool that it has left. So two rules never fight over a shared
  // object, and what an order has moved back stays.
  explicit MoveQueue(bool for_rules) : for_rules_(for_rules) {}

  void add(std::vector<ColdFile> files);
  bool has_files() const { return !files_.empty(); }
  // Looks at the next slices of the files.
  Result<void> examine(Rows& rows, const ClusterView& cluster);
  // It may be empty. `all`: no further file will come.
  MoveBatch take(bool all);
  // An object stays, because its encryption does not fit the pool.
  bool has_refused() const { return refused_; }

 private:
  using Sizes = std::map<ObjectId, uint64_t>;

  Result<bool> examine_first(Rows& rows, const ClusterView& cluster, size_t& slices);
  Result<void> examine_object(Rows& rows, const ClusterView& cluster, ObjectId named);
  MoveBatch take_objects();
  MoveBatch take_members();

  const bool for_rules_;
  std::deque<ColdFile> files_;
  uint64_t offset_ = 0;                                 // in the first file
  std::deque<MoveBatch::Item> objects_;                 // in the order of the files
  std::map<std::pair<PoolId, ObjectId>, Sizes> packs_;  // by the wanted pool and the present pack
  size_t members_ = 0;
  bool refused_ = false;
};

}  // namespace dfs
