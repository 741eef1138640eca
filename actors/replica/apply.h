// Applies the committed entries to the table, in order, and answers those who wait for them.
#pragma once

#include <functional>
#include <utility>

#include "actors/replica/comparison.h"
#include "actors/replica/follower_reads.h"
#include "actors/replica/log_trimmer.h"
#include "actors/replica/proposals.h"

namespace dfs {

class LogApplier {
 public:
  // All of it outlives the applier.
  struct World {
    AppliedState& applied;
    const Installation& installation;
    TableHealth& health;
    ReplicaSpace& space;
    const SnapshotSource& source;
    LogTrimmer& trimmer;
    Proposals& proposals;
    FollowerReads& follower_reads;
    TableComparison& comparison;
    std::function<void(const LogEntry&)> leader_began;  // after each BecomeLeader
  };

  LogApplier(ReplicaTools& tools, const ReplicaSeat& seat, World world)
      : tools_(tools), seat_(seat), world_(std::move(world)) {}

  // Applies as much as one turn may. Call it from inside the pump.
  void apply_committed();
  // A leader computes the next entry before its commit. Call it from inside the pump.
  void prepare_next();
  // Whether the last message has brought entries. While they flow, a follower applies in batches.
  void set_entries_flow(bool flow) { entries_flow_ = flow; }

  bool reading_log() const { return reading_log_; }  // for what is to be applied

 private:
  bool is_free() const;
  bool gathers() const;
  void apply_later(Duration pause = Duration::zero());
  void apply_from_disk();
  void apply_all(const LogEntries& entries);
  bool apply_one(const LogEntry& entry);

  ReplicaTools& tools_;
  const ReplicaSeat& seat_;
  const World world_;
  bool applying_later_ = false;  // a turn is due
  bool reading_log_ = false;
  bool entries_flow_ = false;
};

}  // namespace dfs
