// The job "vault-restore" (../retrieval.md). Each restore has the lane with its number.
#pragma once

#include <map>
#include <memory>

#include "actors/monitor/jobs/job_runner.h"
#include "actors/monitor/retrieval/point_healer.h"

namespace dfs::retrieval {

class RestoreRun;

class Retriever final : public LeaderJob {
 public:
  static constexpr JobLane kClearing = 0;

  explicit Retriever(const RetrievalWorld& world)
      : LeaderJob(job::kVaultRestore),
        world_(world),
        points_(world.head, world.disk),
        healer_(world_, points_) {}

  JobPace pace() const override;
  std::vector<JobLane> lanes() const override;
  Task<Result<JobStep>> step(JobLane lane, JobGate& gate) override;
  JobState state() const override;

  void begin(JobRunner& runner);
  void stop();  // after the runner
  void applied(const Command& command);
  PointCache& points() { return points_; }
  PointHealer& healer() { return healer_; }  // for the job "fetch"
  // Why a running restore waits.
  std::string trouble_of(uint64_t number) const;

 private:
  std::vector<OrderRow> running() const;
  Task<Result<JobStep>> clear();

  const RetrievalWorld world_;
  PointCache points_;
  PointHealer healer_;
  std::map<uint64_t, std::shared_ptr<RestoreRun>> runs_;
  JobRunner* runner_ = nullptr;  // null: the job does not run
};

}  // namespace dfs::retrieval
