// What the leader tidies up by itself. Each function looks for work now, and again later.
#pragma once

#include "actors/monitor/leader/leadership.h"
#include "actors/monitor/leader/lifecycles.h"
#include "actors/monitor/leader/mount_leases.h"
#include "actors/monitor/leader/sweep.h"
#include "actors/monitor/leader/uploads.h"

namespace dfs {

class Upkeep {
 public:
  Upkeep(const Leadership& head, const UploadKeeper& uploads, const MountLeases& mounts);

  // All but forget_objects(), which waits until the cluster knows its objects.
  void begin();
  void stop();

  void prune_orphans();
  void expire_history();
  void count_quotas();
  void forget_former();
  void forget_objects();
  // The next step of a change of the key of grants, if it is due. The caller repeats it.
  void turn_grant_key();

 private:
  void trim_events();
  void index_sharing();
  Result<LogIndex> events_to_trim();

  const Leadership& head_;
  const UploadKeeper& uploads_;
  const MountLeases& mounts_;
  JobTimer prune_timer_;
  bool pruning_ = false;        // PruneOrphans is on its way into the log
  bool turning_ = false;        // TurnGrantKey is
  bool expires_early_ = false;  // since the heads are full
  Sweep trim_;
  Sweep expiry_;
  Sweep counting_;
  Sweep former_;
  Sweep forgetting_;
  Sweep sharing_;
  Lifecycles lifecycles_{head_};
};

}  // namespace dfs
