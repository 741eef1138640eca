// What the jobs of a leader share: their view of the head, and a timer.
#pragma once

#include <functional>
#include <utility>

#include "actors/monitor/cluster/members.h"
#include "actors/monitor/cluster/settings.h"
#include "actors/monitor/rows/cluster_view.h"
#include "actors/replica/service.h"
#include "broker/calls.h"

namespace dfs {

// All of it outlives the jobs.
struct Leadership {
  // Whether a job may begin new work.
  bool works() const { return !stopping && service.serving(); }
  // A command of the leader's own was refused or lost. A sound log is busy during a handover.
  void command_failed(const char* name, const Error& error) const {
    if (stopping) return;
    bus.log(error.code == Code::busy ? Level::warn : Level::error,
            "the monitor's log took no command", {{"command", name}, {"error", error.describe()}});
  }

  Bus& bus;
  Calls& calls;
  Table& table;
  Replica& replica;
  Service& service;
  const ClusterView& cluster;
  const Members& members;
  const MonitorSettings& settings;
  const bool& stopping;
};

// One timer of the bus, which ends with its owner.
class JobTimer {
 public:
  explicit JobTimer(Bus& bus) : bus_(bus) {}
  ~JobTimer() { cancel(); }
  JobTimer(const JobTimer&) = delete;
  JobTimer& operator=(const JobTimer&) = delete;

  // Replaces what was set before.
  void set(Duration delay, std::function<void()> fire) {
    cancel();
    id_ = bus_.after(delay, [this, fire = std::move(fire)] {
      id_ = 0;
      fire();
    });
  }
  void cancel() { bus_.cancel(std::exchange(id_, 0)); }
  bool is_set() const { return id_ != 0; }

 private:
  Bus& bus_;
  Bus::TimerId id_ = 0;
};

}  // namespace dfs
