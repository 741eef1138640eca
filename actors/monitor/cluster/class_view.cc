#include "actors/monitor/cluster/class_view.h"

#include <algorithm>
#include <set>

namespace dfs {

std::vector<ClassView> ClassView::all(const ClusterView& cluster, const Members& members) {
  std::set<std::string> names;
  for (const PoolView& pool : cluster.map().pools) names.insert(pool.disk_class);
  std::vector<ClassView> views;
  views.reserve(names.size());
  for (const std::string& name : names) views.emplace_back(cluster, members, name);
  return views;
}

bool ClassView::includes(const GroupView& group) const {
  return cluster_.pool_of(group).disk_class == name_;
}

bool ClassView::is_on(const NodeView& node) const {
  return node.has_class(name_);
}

uint64_t ClassView::size(const NodeView& node) const {
  if (name_.empty()) return node.total_bytes;
  const ClassSize* const disks = find_class(node.classes, name_);
  return disks != nullptr ? disks->total_bytes : 0;
}

std::optional<ClassSpace> ClassView::space(NodeId node) const {
  const Heartbeat* const beat = members_.last(node);
  if (beat == nullptr || beat->total_bytes == 0) return std::nullopt;
  if (name_.empty()) {
    return ClassSpace{name_, beat->total_bytes, beat->used_bytes, beat->accepts_writes, beat->kept};
  }
  const ClassSpace* const disks = find_class(beat->classes, name_);
  return disks != nullptr ? *disks : ClassSpace{name_, 0, 0, false};
}

std::optional<uint64_t> ClassView::free_bytes(NodeId node) const {
  const std::optional<ClassSpace> disks = space(node);
  if (!disks) return std::nullopt;
  return disks->free_bytes();
}

bool ClassView::accepts_writes(NodeId node) const {
  if (!members_.accepts_writes(node)) return false;
  if (name_.empty()) return true;
  const NodeView* const view = cluster_.node(node);
  const std::optional<ClassSpace> disks = space(node);
  return view != nullptr && is_on(*view) && (!disks || disks->accepts_writes);
}

ClassSpace ClassView::assumed_space(const NodeView& node) const {
  return space(node.node).value_or(ClassSpace{name_, size(node)});
}

SymptomList class_troubles(const ClusterView& cluster, const Members& members) {
  const ClusterMap& map = cluster.map();
  SymptomList troubles;
  for (const PoolView& pool : map.pools) {
    if (pool.disk_class.empty() || pool.retired) continue;
    const auto nodes = static_cast<size_t>(
        std::count_if(map.nodes.begin(), map.nodes.end(),
                      [&](const NodeView& node) { return node.has_class(pool.disk_class); }));
    if (nodes >= pool.redundancy().nodes()) continue;
    troubles.push_back({Ailment::too_few_machines,
                        "fewer storage nodes have disks of class " + pool.disk_class + " (" +
                            std::to_string(nodes) + ") than pool " + pool.name + " needs (" +
                            std::to_string(pool.redundancy().nodes()) + ")"});
  }
  for (const ClassView& disks : ClassView::all(cluster, members)) {
    for (const NodeView& node : map.nodes) {
      const bool takes_others = node.state == NodeState::up && members.accepts_writes(node.node);
      if (!takes_others || !disks.is_on(node) || disks.accepts_writes(node.node)) continue;
      troubles.push_back({Ailment::disk_full,
                          "storage/" + std::to_string(node.node) + " at " + node.endpoint +
                              " has no room on its disks of class " + disks.name(),
                          ToldAs::reason, node.node});
    }
  }
  return troubles;
}

}  // namespace dfs
