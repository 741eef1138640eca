// Turns files into batches of objects that must move. It only reads the table.
#pragma once

#include <deque>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "actors/monitor/content/forwarders.h"
#include "actors/monitor/content/object_pools.h"
#include "actors/monitor/moves/sharer_search.h"
#include "actors/monitor/rows/cluster_view.h"
#include "actors/monitor/tree/followers.h"

namespace dfs {

struct MoveBatch {
  struct Item {
    ObjectMove move;
    uint64_t bytes = 0;
    ObjectId named = 0;  // as files name the object; 0: it keeps its format
    PoolId from = 0;     // where it was when MoveQueue let it move
  };
  std::vector<Item> items = {};
  bool of_members = false;  // then all go to one pool, and they fit into one pack
};

// One file gets new objects in place of these, which cannot move.
struct FileMove {
  Ino ino = 0;
  PoolId pool = 0;
  KeyId key = 0;                    // for the new objects
  bool placed = false;              // as in ObjectRow
  std::set<ObjectId> objects = {};  // empty: the bytes inside of the inode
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
  // So many files wait for one search. So many more are remembered whose objects had to stay.
  static constexpr size_t kDemotingFilesMax = 131'072;

  // A rule brings no object back to a pool that it has left. So two rules never fight over a shared
  // object, and what an order has moved back stays.
  explicit MoveQueue(bool for_rules) : for_rules_(for_rules) {}

  void add(std::vector<ColdFile> files);
  bool has_files() const { return !files_.empty(); }
  // Looks at the next slices of the files.
  Result<void> examine(Rows& rows, const ClusterView& cluster);
  // It may be empty. `all`: no further file will come.
  MoveBatch take(bool all);
  // Nothing while the slices of some file are still to be examined.
  std::optional<FileMove> take_file();

  // Objects that are to go into a less safe pool wait for a search. It needs all batches taken, and
  // comes before further files.
  bool must_search(bool all) const;
  // The caller holds these in the log. It asks again until none is left, and then searches.
  std::vector<ObjectId> take_objects_to_hold();
  Result<void> search(Rows& rows);  // one step
  bool needs_holds() const;

  // An object stays, because its encryption does not fit the pool.
  bool has_refused() const { return refused_; }
  // A file or the version of a key stays, because it shares content that must not become less safe.
  bool has_kept_shared() const { return kept_shared_; }
  // A file that has arrived has an object which another move holds.
  bool has_met_hold() const { return met_hold_; }

 private:
  struct Member {
    uint64_t bytes = 0;
    PoolId from = 0;
  };
  using PackMembers = std::map<ObjectId, Member>;
  // What the look at one file needs.
  struct Look {
    Rows& rows;
    const ClusterView& cluster;
    const SafePools& pools;
    PoolDemands& demands;
    PoolDemand demand = {};  // of a file that follows
  };

  Result<bool> examine_first(Look& look, size_t& slices);
  Result<void> examine_object(Look& look, ObjectId named);
  Result<bool> may_be_ordered(Look& look, const NumberedObject& object, const PoolView& to);
  Result<bool> may_follow(Look& look, ObjectId named, const NumberedObject& object);
  void add_demotion(ObjectId named, PoolId to, Demotion demotion);
  void add_move(ObjectId named, PoolId to, const Demotion& move);
  FileMove& file_move(Ino ino, PoolId pool, KeyId key);
  void keep_for_sharers(ObjectId named, PoolId to, Demotion demotion);
  MoveBatch take_objects();
  MoveBatch take_members();

  const bool for_rules_;
  std::deque<ColdFile> files_;
  uint64_t offset_ = 0;                  // in the first file
  std::deque<MoveBatch::Item> objects_;  // in the order of the files
  std::map<std::pair<PoolId, ObjectId>, PackMembers>
      packs_;  // by the wanted pool and the present pack
  size_t members_ = 0;
  std::map<std::tuple<Ino, PoolId, KeyId>, FileMove> file_moves_;
  Demotions demotions_;  // for the next search
  size_t demoting_files_ = 0;
  Demotions stayed_;  // a later search may find that the move is meant for all their files
  size_t staying_files_ = 0;
  std::vector<ObjectId> to_hold_;
  std::optional<SharerSearch> search_;
  bool has_holds_ = false;  // since a search began, and until the next file is examined
  bool follows_ = false;    // its files follow their directories
  bool refused_ = false;
  bool kept_shared_ = false;
  bool met_hold_ = false;
};

}  // namespace dfs
