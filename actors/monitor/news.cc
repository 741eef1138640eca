#include "actors/monitor/monitor_state.h"

namespace dfs {

// Every head sees every change; the one that leads tells the world.
void Monitor::State::applied(const MonitorMachine::Change& change) {
  if (change.command.type == Type::BecomeLeader) leader_event = change.events.front();
  if (change.map_changed && settings.map_changed) settings.map_changed(cluster().map());
  if (change.command.type == Type::CommitChanges) ++lease_counts.batches;
  if (!serving()) return;
  for (const Event& event : change.events) publish_event(event);
  reign->uploads.applied(change.command);
  reign->mounts.applied(change.command);
  reign->jobs.applied(change.command, change.events);
  const Type type = change.command.type;
  if (type == Type::EndRebuild && !reign->repairs && !stopping) begin_work();
  if (type == Type::SetPool || type == Type::SetStanding) reign->regrouping.soon();
  if (change.map_changed) reign->nodes.publish_map();
}

void Monitor::State::publish_event(const Event& event) {
  bus.publish(kEventTopic + event.topic, envelope_of(event));
}

}  // namespace dfs
