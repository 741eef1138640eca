// Moves the content of stand-ins into the pools that have their shape again, and then retires the
// stand-ins (../vault.md). It is a lane of the job "move", like the Spreader.
#pragma once

#include "actors/monitor/jobs/carrier.h"
#include "actors/monitor/rows/vault_rows.h"

namespace dfs {

class Evacuator {
 public:
  Evacuator(const Leadership& head, Carrier& carrier) : head_(head), carrier_(carrier) {}

  bool has_work() const { return !stand_ins_in_use().empty(); }
  Task<Result<JobStep>> step(JobGate& gate);

 private:
  std::vector<std::string> stand_ins_in_use() const;
  Result<MoveBatch> next_batch();

  const Leadership& head_;
  Carrier& carrier_;
  ObjectId next_ = 0;    // kSmallObjectBit: the pass has seen all objects
  std::string retires_;  // the pool whose search is under way
};

}  // namespace dfs
