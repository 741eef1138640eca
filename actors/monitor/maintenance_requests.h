// The question whether a machine may stop, and the begin and end of its maintenance (machines.md).
#pragma once

#include <string>

#include "actors/monitor/authority.h"
#include "actors/monitor/cluster/tolerance.h"
#include "broker/task.h"
#include "messages/cluster/maintenance.h"

namespace dfs {

class MaintenanceRequests {
 public:
  static constexpr size_t kWaitingMax = 64;

  using AskStatus = std::function<Result<ClusterStatus>()>;
  MaintenanceRequests(const Leadership& head, const Authority& authority, AskStatus status)
      : head_(head), authority_(authority), status_(std::move(status)) {}

  void on(const Envelope& envelope, const MaintainNode& request);
  void stop() { scope_.clear(); }

 private:
  Task<void> serve(Envelope origin, MaintainNode request, std::string by);
  Task<Result<MaintenanceReply>> judge_afresh(MaintainNode request);
  // Who has been silent for `silence_max` counts as stopped.
  Result<MaintenanceReply> judge(const MaintainNode& request, const ClusterStatus& status,
                                 Duration silence_max) const;
  Result<Absent> with_new_losses(Absent absent) const;
  Task<Result<MaintenanceReply>> record(SetMaintenance command);

  const Leadership& head_;
  const Authority& authority_;
  const AskStatus status_;
  TaskScope scope_;  // last: its flows use all of the above
};

}  // namespace dfs
