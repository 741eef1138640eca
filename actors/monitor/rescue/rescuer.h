// The part of each head that rescues the files of the tables which it has given up (../rescue.md).
#pragma once

#include <functional>

#include "actors/monitor/rescue/lost_source.h"
#include "actors/replica/identity.h"

namespace dfs::rescue {

class Rescuer {
 public:
  Rescuer(RescueWorld world, const Identity& identity)
      : world_(std::move(world)), identity_(identity) {}

  void begin();  // when the replica is open
  void table_lost();
  void stop() { scope_.clear(); }

  // The living cluster has these brokers.
  void learn_brokers(const std::vector<std::string>& brokers);
  bool is_busy() const { return is_busy_; }
  bool is_stuck() const { return is_stuck_; }
  bool keeps_table() const { return keeps_table_; }

 private:
  Task<void> work();
  Task<Result<bool>> rescue_next();
  Task<void> hold_nodes();
  bool holds_nodes_for(const TableLoss& loss) const;

  const RescueWorld world_;
  const Identity& identity_;
  bool is_busy_ = true;
  bool is_stuck_ = false;
  bool keeps_table_ = false;
  bool holds_nodes_ = false;
  uint64_t losses_ = 0;
  Signal changed_;
  TaskScope scope_;  // last: its flows use all of the above
};

}  // namespace dfs::rescue
