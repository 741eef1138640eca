// Owns what watches the health beyond heartbeats, and gives it one tick each second.
#pragma once

#include "actors/monitor/health/gateway_roll.h"
#include "actors/monitor/health/health_caller.h"
#include "actors/monitor/health/outage_alarm.h"
#include "actors/monitor/health/reach_watch.h"

namespace dfs {

class HealthWatch {
 public:
  // `rows` are those of the lock actor.
  HealthWatch(const Leadership& head, Disk& disk, Table& rows, GatewayRoll::World of_gateways,
              std::function<Result<ClusterStatus>()> status)
      : gateways(head, std::move(of_gateways)),
        caller(head, rows, std::move(status)),
        alarm(head, disk, rows),
        head_(head),
        reach_(head) {}

  void begin();  // the replica is open
  void stop();
  // Adds what it knows to a status that has its nodes. Returns the reasons against a good health.
  std::vector<std::string> add_to(ClusterStatus& status) const;

  GatewayRoll gateways;
  HealthCaller caller;
  OutageAlarm alarm;

 private:
  Task<void> keep_ticking();

  const Leadership& head_;
  ReachWatch reach_;
  TaskScope scope_;  // last: its flow uses all of the above
};

}  // namespace dfs
