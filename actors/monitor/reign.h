// What a leader keeps in memory. It begins afresh with each reign, and ends with it.
#pragma once

#include <functional>
#include <memory>

#include "actors/monitor/census/census.h"
#include "actors/monitor/cluster/ailing_heads.h"
#include "actors/monitor/jobs/leader_jobs.h"
#include "actors/monitor/leader/arrivals.h"
#include "actors/monitor/leader/denial_log.h"
#include "actors/monitor/leader/head_keeper.h"
#include "actors/monitor/leader/leadership.h"
#include "actors/monitor/leader/membership.h"
#include "actors/monitor/leader/mount_leases.h"
#include "actors/monitor/leader/pool_growth.h"
#include "actors/monitor/leader/recalls.h"
#include "actors/monitor/leader/regrouping.h"
#include "actors/monitor/leader/repairs.h"
#include "actors/monitor/leader/space.h"
#include "actors/monitor/leader/uploads.h"
#include "actors/monitor/monitor_machine.h"
#include "actors/monitor/recovery/archiving.h"
#include "actors/monitor/retrieval/retriever.h"
#include "actors/monitor/secrets/grants.h"
#include "actors/monitor/secrets/key_rounds.h"
#include "actors/monitor/secrets/pool_keys.h"
#include "actors/monitor/vault/vault_jobs.h"
#include "broker/announcer.h"

namespace dfs {

// A head keeps it in a std::optional that is never empty; on a follower the jobs are idle. Each
// reign is built in the same place, so the answer to a request that outlives its reign finds the
// jobs of the present one.
class Reign {
 public:
  // All of it outlives the reign.
  struct World {
    const Leadership& head;
    Disk& disk;
    MonitorMachine& machine;
    Members& members;
    Grants& grants;
    PoolKeys& pool_keys;
    PackStore& pack_store;
    LeaseCounts& lease_counts;
    std::function<void()> watch_ailments;
    MountLeases::AskRoom ask_room;
    MountLeases::CheckQueue check_queue;
  };
  explicit Reign(const World& world);

  // What presumes that the cluster knows its groups and objects.
  void begin_work();
  // Tells the jobs of a log entry.
  void applied(const MonitorMachine::Change& change);
  void refuse_waiting(const Error& error);
  void stop();  // ends timers and flows

  std::unique_ptr<Announcer> announcer;
  std::unique_ptr<Repairs> repairs;
  std::unique_ptr<Archiving> archiving;  // while it serves
  JobTimer create_timer;                 // after CreateCluster has failed
  Regrouping regrouping;
  PoolGrowth growth;
  NodeWatch nodes;
  SpaceKeeper space;
  Recalls recalls;
  UploadKeeper uploads;
  MountLeases mounts;
  VaultJobs vault;                 // before `jobs`, whose runner has its flows
  retrieval::Retriever retriever;  // likewise
  LeaderJobs jobs;
  DenialLog denials;
  AilmentWatch ailments;
  HeadKeeper head_keeper;
  Arrivals arrivals;
  KeyRounds key_rounds;
  FileCensus census;

 private:
  void begin_repairs();

  const Leadership& head_;
};

}  // namespace dfs
