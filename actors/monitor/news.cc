#include "actors/monitor/news.h"

#include <utility>

namespace dfs {

void MonitorNews::applied(const MonitorMachine::Change& change) {
  if (change.command.type == Type::BecomeLeader) leader_event_ = change.events.front();
  if (change.map_changed && head_.settings.map_changed) {
    head_.settings.map_changed(head_.cluster.map());
  }
  if (!head_.service.serving()) return;
  for (const Event& event : change.events) publish(event);
}

void MonitorNews::tell_leader() {
  if (leader_event_) publish(*leader_event_);
}

// The head tells it itself: it may have a new table before the leader looks.
void MonitorNews::tell_damage(const std::string& why) {
  Event event;
  event.topic = why.empty() ? "table-replaced" : "table-damaged";
  event.fields = {{"head", std::to_string(identity_.member)}};
  if (!why.empty()) event.fields["why"] = why;
  tell(std::move(event));
}

void MonitorNews::tell(Event event) {
  event.time_ms = head_.replica.time_ms();
  event.actor = head_.bus.address();
  publish(event);
}

void MonitorNews::publish(const Event& event) {
  head_.bus.publish(kEventTopic + event.topic, envelope_of(event));
}

}  // namespace dfs
