// The job "lifecycle": passes over the buckets that have lifecycle rules.
#pragma once

#include "actors/monitor/buckets/expiry.h"
#include "actors/monitor/jobs/job.h"

namespace dfs {

// The time between two passes over the rules of buckets and directories.
Duration rule_period(const Leadership& head);
LifecycleClock lifecycle_clock(const Leadership& head);

class Lifecycles final : public LeaderJob {
 public:
  explicit Lifecycles(const Leadership& head) : LeaderJob(job::kLifecycle), head_(head) {}

  JobPace pace() const override;
  Task<Result<JobStep>> step(JobLane lane, JobGate& gate) override;

 private:
  const Leadership& head_;
  ExpiryPass pass_;
};

}  // namespace dfs
