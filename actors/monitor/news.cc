#include <algorithm>

#include "actors/monitor/monitor_state.h"

namespace dfs {

namespace {

bool may_remove_tree(const MonitorMachine::Change& change) {
  const Type type = change.command.type;
  if (type == Type::RemoveName || type == Type::DeleteKey) return false;
  return std::any_of(change.events.begin(), change.events.end(),
                     [](const Event& event) { return event.topic == "removed"; });
}

}  // namespace

// Every head sees every change; the one that leads tells the world.
void Monitor::State::applied(const MonitorMachine::Change& change) {
  if (change.command.type == Type::BecomeLeader) leader_event = change.events.front();
  if (change.map_changed && settings.map_changed) settings.map_changed(cluster().map());
  if (!serving()) return;
  for (const Event& event : change.events) publish_event(event);
  if (may_remove_tree(change)) prune_orphans();
  if (change.command.type == Type::CommitFile && !reign.leases.empty()) {
    const auto commit = decode<CommitFile>(change.command.body);
    if (commit) reign.leases.end(commit->layout.object);
  }
  const Type type = change.command.type;
  if (type == Type::CommitWrites && !reign.leases.empty()) {
    const auto commit = decode<CommitWrites>(change.command.body);
    if (commit && !commit->objects.empty()) reign.leases.end(commit->objects[0].layout.object);
  }
  if (type == Type::PutKey && !reign.leases.empty()) {
    const auto put = decode<PutKey>(change.command.body);
    if (put && !put->stored.empty()) reign.leases.end(put->stored[0].layout.object);
  }
  if (type == Type::OpenMount) reign.mounts.renew(change.command.index);
  if (type == Type::OpenMount || type == Type::CloseMount) sweep_for_mounts();
  if (type == Type::SetQuota) count_quotas();
  if (type == Type::ForgetHistory) forget_former();
  if (type == Type::DeleteSnapshot) {
    reign.space.yielded_up_to.bytes.clear();  // what it kept may go now
    expire_history();
  }
  if (type == Type::EndRebuild && !reign.repairs && !stopping) begin_work();
  if (type == Type::SetPool || type == Type::SetStanding) regroup_soon();
  if (change.map_changed) publish_map();
}

void Monitor::State::publish_map() {
  reign.map_published = bus.now();
  bus.publish(kMapTopic, envelope_of(cluster().map()));
}

void Monitor::State::publish_event(const Event& event) {
  bus.publish(kEventTopic + event.topic, envelope_of(event));
}

}  // namespace dfs
