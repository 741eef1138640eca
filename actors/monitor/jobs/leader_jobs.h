// All jobs of one leader, and the log entries that wake them.
#pragma once

#include "actors/monitor/jobs/history_yield.h"
#include "actors/monitor/jobs/job_runner.h"
#include "actors/monitor/jobs/lifecycles.h"
#include "actors/monitor/jobs/mover.h"
#include "actors/monitor/jobs/packer.h"
#include "actors/monitor/jobs/repacker.h"
#include "actors/monitor/jobs/scheduler.h"
#include "actors/monitor/jobs/upkeep.h"

namespace dfs {

class LeaderJobs {
 public:
  // All of it outlives the jobs.
  struct World {
    const Leadership& head;
    PackStore& store;
    Grants& grants;
    const PoolKeys& pool_keys;
    UploadKeeper& uploads;
    SpaceKeeper& space;
    const MountLeases& mounts;
    const PoolGrowth& growth;
    Mover::Fetch fetch;
  };
  explicit LeaderJobs(const World& world);
  ~LeaderJobs() { stop(); }
  LeaderJobs(const LeaderJobs&) = delete;
  LeaderJobs& operator=(const LeaderJobs&) = delete;

  // The jobs that end no content. They also run during a restore or a rebuild.
  void begin() { upkeep_.begin(); }
  // The others, when the cluster knows its groups and objects. A rehearsal applies no rules, and
  // rewrites nothing, because that would fetch content which nobody reads.
  void begin_work(bool is_rehearsal);
  JobRunner& runner() { return runner_; }  // for the jobs of the vault
  bool is_short_of_space() const { return yield_.is_short_of_space(); }
  void stop();
  void applied(const Command& command, const std::vector<Event>& events);

  std::vector<TaskView> tasks(bool with_idle) const { return runner_.tasks(with_idle); }
  // `busy` while the heads keep too many bytes that wait for a pack. It asks for the pool of the
  // writer only when they are crowded.
  Result<void> check_room_on_heads(const std::function<PoolId()>& pool) const;
  // Some groups are crowded.
  void spread() { runner_.wake(job::kMove, Mover::kSpreading); }
  // As SpaceKeeper::Relief.
  bool make_room(uint64_t former_bytes);

 private:
  JobRunner runner_;
  Upkeep upkeep_;
  Lifecycles lifecycles_;
  SnapshotScheduler scheduler_;
  HistoryYield yield_;
  PackCopier copier_;
  Packer packer_;
  Repacker repacker_;
  Carrier carrier_;
  Mover mover_;
};

}  // namespace dfs
