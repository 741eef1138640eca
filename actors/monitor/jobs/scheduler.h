// The job "snapshot": passes over the schedules of snapshots.
#pragma once

#include <string>

#include "actors/monitor/jobs/job.h"

namespace dfs {

class SnapshotScheduler final : public LeaderJob {
 public:
  explicit SnapshotScheduler(const Leadership& head) : LeaderJob(job::kSnapshot), head_(head) {}

  JobPace pace() const override;
  Task<Result<JobStep>> step(JobLane lane, JobGate& gate) override;

 private:
  const Leadership& head_;
  std::string after_;  // the pass has come to this path
};

}  // namespace dfs
