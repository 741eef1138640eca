// Publishes the events of the log, and those that a head notices by itself.
#pragma once

#include <optional>
#include <string>

#include "actors/monitor/leader/leadership.h"
#include "actors/monitor/monitor_machine.h"
#include "actors/replica/identity.h"
#include "messages/events.h"

namespace dfs {

class MonitorNews {
 public:
  MonitorNews(const Leadership& head, const Identity& identity)
      : head_(head), identity_(identity) {}

  // Every head sees every change; the one that leads tells the world.
  void applied(const MonitorMachine::Change& change);
  // Its entry was applied before this head served.
  void tell_leader();
  void tell_damage(const std::string& why);  // empty: a good table has replaced the damaged one
  // For an event that is in no log. It gets the time, and the address of this head.
  void tell(Event event);

 private:
  void publish(const Event& event);

  const Leadership& head_;
  const Identity& identity_;
  std::optional<Event> leader_event_;  // the last, of any leader
};

}  // namespace dfs
