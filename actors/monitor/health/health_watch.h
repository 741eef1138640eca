// Owns what watches the health beyond heartbeats, and gives it one tick each second.
#pragma once

#include "actors/monitor/health/finding_book.h"
#include "actors/monitor/health/gateway_roll.h"
#include "actors/monitor/health/health_caller.h"
#include "actors/monitor/health/heartbeat_caller.h"
#include "actors/monitor/health/log_probe.h"
#include "actors/monitor/health/outage_alarm.h"
#include "actors/monitor/health/reach_watch.h"

namespace dfs {

class HealthWatch {
 public:
  // `rows` are those of the lock actor.
  HealthWatch(const Leadership& head, Disk& disk, Table& rows,
              const GatewayRoll::World& of_gateways, std::function<Result<ClusterStatus>()> status)
      : gateways(head, of_gateways),
        caller(head, rows, status),
        alarm(head, disk, rows),
        book(head, rows, status),
        head_(head),
        is_recovering_(of_gateways.is_recovering),
        status_(std::move(status)),
        heartbeat_(head),
        reach_(head) {}

  void begin();  // the replica is open
  void stop();
  // Adds what it knows to a status that has its nodes.
  SymptomList add_to(ClusterStatus& status) const;

  GatewayRoll gateways;
  HealthCaller caller;
  OutageAlarm alarm;
  FindingBook book;

 private:
  Task<void> keep_ticking();
  void pass_status_on();

  const Leadership& head_;
  const std::function<bool()> is_recovering_;
  const std::function<Result<ClusterStatus>()> status_;
  HeartbeatCaller heartbeat_;
  ReachWatch reach_;
  LogProbe log_probe_{head_};
  TaskScope scope_;  // last: its flow uses all of the above
};

}  // namespace dfs
