// The job "repack": it rewrites the packs that are marked, and merges tiny ones (packs.md). Each
// pool has a lane. A rewrite frees space, so it may use the room that the nodes keep for repairs.
#pragma once

#include <map>

#include "actors/monitor/jobs/pack_copier.h"

namespace dfs {

class Repacker final : public LeaderJob {
 public:
  Repacker(const Leadership& head, PackCopier& copier)
      : LeaderJob(job::kRepack), head_(head), copier_(copier) {}

  JobPace pace() const override;
  std::vector<JobLane> lanes() const override { return pool_lanes(head_.cluster); }
  Task<Result<JobStep>> step(JobLane lane, JobGate& gate) override;
  JobState state() const override;

 private:
  Task<Result<JobStep>> rewrite(PoolId id, JobGate& gate);
  Task<Result<JobStep>> merge(PoolId id, JobGate& gate, JobStep done);
  void count_ended(const std::vector<OldPack>& packs, JobStep& step) const;

  const Leadership& head_;
  PackCopier& copier_;
  std::map<PoolId, ObjectId> next_;  // where the pass of each pool goes on
};

}  // namespace dfs
