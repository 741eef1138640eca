// What the parts of a replica work with, and what they may ask of the loop that drives them.
#pragma once

#include <memory>
#include <string>
#include <utility>

#include "actors/replica/jobs.h"
#include "actors/replica/log_queue.h"
#include "actors/replica/peers.h"
#include "actors/replica/replica.h"
#include "broker/calls.h"

namespace dfs {

// A caller's callback may destroy the Replica. A part that goes on after such a callback holds
// shared_from_this(), and asks the seat whether the replica still runs.
class ReplicaLoop : public std::enable_shared_from_this<ReplicaLoop> {
 public:
  virtual ~ReplicaLoop() = default;

  // Does what the core and the parts want done now.
  virtual void pump() = 0;
  // From inside pump(): it goes round once more.
  virtual void pump_again() = 0;
  // Stops the replica for good, and answers all who wait.
  virtual void fail(const Error& error) = 0;
  // Some work has ended. A replica that is to close may have waited for it.
  virtual void close_when_idle() = 0;
};

struct ReplicaTools {
  ReplicaTools(ReplicaLoop& loop_, Bus& bus_, Disk& disk_, Table& table_, StateMachine& machine_,
               ReplicaSettings settings_)
      : loop(loop_),
        bus(bus_),
        disk(disk_),
        table(table_),
        machine(machine_),
        settings(std::move(settings_)),
        snapshots(settings.directory + "/snapshots"),
        jobs(bus),
        peers(bus, settings.group),
        calls(bus),
        log(jobs) {}

  ReplicaLoop& loop;
  Bus& bus;
  Disk& disk;
  Table& table;
  StateMachine& machine;
  const ReplicaSettings settings;
  const std::string snapshots;  // the directory
  Replica::Watcher watcher;
  Jobs jobs;  // they keep the loop and its parts alive while they call back
  Peers peers;
  Calls calls;
  LogQueue log;
};

}  // namespace dfs
