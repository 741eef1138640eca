// What a replica lends to the archive: applied entries, and checkpoints of the table.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <utility>

#include "actors/replica/applied_state.h"
#include "actors/replica/installation.h"

namespace dfs {

class Lender {
 public:
  // `finished` is called when a running replica has served a request. A snapshot may wait for that.
  Lender(ReplicaTools& tools, const ReplicaSeat& seat, const AppliedState& applied,
         const Installation& installation, std::function<void()> finished)
      : tools_(tools),
        seat_(seat),
        applied_(applied),
        installation_(installation),
        finished_(std::move(finished)) {}

  // As in replica.h.
  void read_log(LogIndex from, size_t bytes_max, std::function<void(Result<LogEntries>)> done);
  void lend_checkpoint(std::function<void(Result<std::shared_ptr<const Checkpoint>>)> done);

  // It makes a checkpoint. The table must not be replaced meanwhile.
  bool making() const { return making_ > 0; }

 private:
  void take_back(std::string directory);

  ReplicaTools& tools_;
  const ReplicaSeat& seat_;
  const AppliedState& applied_;
  const Installation& installation_;
  const std::function<void()> finished_;
  size_t making_ = 0;
  uint64_t made_ = 0;
};

}  // namespace dfs
