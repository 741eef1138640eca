// No step of a job lowers the number of losses that a byte survives. This watches each step that
// gives bytes another place, and each deletion of a block that has moved.
//
// A move to a pool with fewer copies is what the administrator has asked for. So a new place is
// safe enough with all copies or shards of its pool.
#pragma once

#include <map>

#include "tests/sim/copies_checker.h"
#include "tests/sim/everything/stage.h"

namespace dfs::sim::everything {

class SafetyWatch {
 public:
  // It begins with the table of that head.
  SafetyWatch(Stage& stage, CopiesChecker& copies, Process& head);

  // Called when a move has ended, with a node that it has written to.
  std::function<void(Process&)> moved_to;

 private:
  void take(const Batch& batch);
  void changed(ObjectId id, const ObjectRow& before, const ObjectRow& after);
  void packed(const ObjectRow& before, const ObjectRow& after);
  void rewritten(ObjectId id, const ObjectRow& before, const ObjectRow& after);
  void count_format(ObjectId id, const ObjectRow& row);
  void moved(ObjectId id, const ObjectRow& before, const ObjectRow& after);
  void deleting(const Copy& copy);
  void demand(ObjectId id, const ObjectRow& place, uint32_t had, const std::string& step);
  void demand_of_block(const std::vector<BlockKey>& keys, uint32_t had, Duration since,
                       const std::string& step);

  // How many losses of nodes it takes to destroy the block, or any block of the object.
  uint32_t worth(const BlockKey& key) const;
  uint32_t worth(ObjectId id, const ObjectRow& place) const;
  PoolId pool_of(ObjectId id, const ObjectRow& place) const;
  std::string cause_of_move() const;

  Stage& stage_;
  const CopiesChecker& copies_;
  LogIndex applied_ = 0;                   // by the head that is furthest
  std::map<ObjectId, ObjectRow> objects_;  // as each was when it last lived
  std::map<ObjectId, Duration> moved_at_;
};

}  // namespace dfs::sim::everything
