// The monitor: namespace, membership, groups and placement, as one replicated state machine with an
// actor around it. Each head has one; the one that leads answers, and any of them what may be
// stale. The lock actor of the head lives with it.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "actors/disk.h"
#include "actors/monitor/cluster/settings.h"
#include "actors/replica/replica.h"
#include "actors/table.h"
#include "broker/actor.h"

namespace dfs {

// Whether a monitor's table has users and locks, or had its turn to take them over from earlier
// lock actors.
Result<bool> knows_users(Table& table);

class Monitor : public Actor {
 public:
  Monitor(Bus& bus, Disk& disk, Table& table, MonitorSettings settings);
  ~Monitor() override;

  void start(std::function<void(Result<void>)> ready) override;
  void receive(Envelope envelope) override;
  void observe(const std::string& topic, Envelope envelope) override;
  void link_down(const Link& link) override;
  void stop(std::function<void()> stopped) override;

  const Replica& replica() const;  // for checkers

  struct State;  // monitor_state.h

 private:
  std::unique_ptr<State> state_;
};

}  // namespace dfs
