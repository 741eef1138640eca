#include "actors/monitor/health/reach_watch.h"

namespace dfs {

ReachWatch::ReachWatch(const Leadership& head)
    : head_(head),
      probe_(
          head.bus, head.calls, [this] { return targets(); }, head.settings.examiner) {}

std::vector<NodeView> ReachWatch::targets() const {
  std::vector<NodeView> nodes;
  if (!head_.works()) return nodes;
  for (const NodeView& node : head_.cluster.map().nodes) {
    if (node.state == NodeState::up) nodes.push_back(node);
  }
  return nodes;
}

void ReachWatch::tick(Duration step) {
  std::map<NodeId, Suspicion> present;
  const auto accuse = [&](const std::vector<NodeId>& nodes, const std::string& witness) {
    for (const NodeId node : nodes) {
      if (head_.cluster.is_up(node)) present[node].witnesses.push_back(witness);
    }
  };
  accuse(probe_.unreached(), head_.bus.address());
  for (const NodeView& node : head_.cluster.map().nodes) {
    const Heartbeat* const beat = head_.members.last(node.node);
    const Duration silence = head_.members.silence(node.node, head_.bus.now());
    if (beat == nullptr || silence >= head_.settings.down_after) continue;
    accuse(beat->unreached, "storage/" + std::to_string(node.node));
  }
  for (auto& [node, suspicion] : present) suspicion.lasts = suspicions_[node].lasts + step;
  suspicions_ = std::move(present);
}

std::vector<std::string> ReachWatch::witnesses_against(NodeId node) const {
  const auto found = suspicions_.find(node);
  const bool counts = found != suspicions_.end() && head_.cluster.is_up(node) &&
                      found->second.lasts >= head_.settings.patience();
  return counts ? found->second.witnesses : std::vector<std::string>();
}

}  // namespace dfs
