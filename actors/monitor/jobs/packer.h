// The job "pack": it moves small objects from the heads into packs (packs.md). Each pool has a
// lane, so a pool that takes no packs delays no other.
#pragma once

#include <map>

#include "actors/monitor/jobs/pack_copier.h"

namespace dfs {

class Packer final : public LeaderJob {
 public:
  Packer(const Leadership& head, PackCopier& copier, const PoolKeys& pool_keys)
      : LeaderJob(job::kPack), head_(head), copier_(copier), pool_keys_(pool_keys) {}

  JobPace pace() const override;
  std::vector<JobLane> lanes() const override;
  Task<Result<JobStep>> step(JobLane lane, JobGate& gate) override;
  JobState state() const override;

  // Whether the heads keep so many waiting bytes that a writer may have to wait.
  bool is_crowded() const;
  // Whether they take more for this pool. One of several pools never fills the heads alone.
  bool has_room_for(PoolId pool) const;

 private:
  struct Pass {
    ObjectId next = 0;
    ObjectId next_resident = 0;
    size_t packs = 0;
  };

  bool hurries(const SmallLoad& load, PoolId pool) const;
  Task<Result<JobStep>> search();
  Task<Result<JobStep>> pack(PoolId pool, JobGate& gate);

  const Leadership& head_;
  PackCopier& copier_;
  const PoolKeys& pool_keys_;
  std::map<PoolId, Pass> passes_;
};

}  // namespace dfs
