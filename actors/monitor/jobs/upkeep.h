// The sweeps: what the leader tidies up in its table.
#pragma once

#include <list>

#include "actors/monitor/jobs/job_runner.h"
#include "actors/monitor/jobs/sweep.h"
#include "actors/monitor/leader/mount_leases.h"
#include "actors/monitor/leader/uploads.h"

namespace dfs {

class Upkeep {
 public:
  Upkeep(const Leadership& head, JobRunner& runner, const UploadKeeper& uploads,
         const MountLeases& mounts)
      : head_(head), runner_(runner), uploads_(uploads), mounts_(mounts) {}

  // The sweeps that end no content. They also run during a restore or a rebuild.
  void begin();
  // The others, when the cluster knows its objects.
  void begin_work();

 private:
  void run(const JobKind& kind, SweepStep (Upkeep::*look)(), std::function<JobPace()> pace);
  void run(const JobKind& kind, SweepStep (Upkeep::*look)(), Duration rest);

  SweepStep prune_orphans();
  SweepStep trim_events();
  SweepStep expire_history();
  SweepStep count_quotas();
  SweepStep forget_former();
  SweepStep build_indexes();
  SweepStep release();
  SweepStep forget_objects();
  SweepStep turn_grant_key();
  Duration shortest_history() const;

  const Leadership& head_;
  JobRunner& runner_;
  const UploadKeeper& uploads_;
  const MountLeases& mounts_;
  std::list<Sweep> sweeps_;
  std::optional<uint64_t> pruned_at_;  // the length of the log after the last batch of a pass
  bool expires_early_ = false;         // since the heads are full
};

}  // namespace dfs
