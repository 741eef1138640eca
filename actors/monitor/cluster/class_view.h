// The nodes as the pools of one class see them: a node has only the disks of that class. Pools
// without a class see every disk. The leader places and balances the groups of each class apart.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "actors/monitor/cluster/members.h"
#include "actors/monitor/cluster/symptom.h"

namespace dfs {

class ClassView {
 public:
  ClassView(const ClusterView& cluster, const Members& members, std::string name)
      : cluster_(cluster), members_(members), name_(std::move(name)) {}
  // One for each class that a pool names, and one for the pools that name none.
  static std::vector<ClassView> all(const ClusterView& cluster, const Members& members);

  const std::string& name() const { return name_; }
  bool includes(const GroupView& group) const;

  // By the map.
  bool is_on(const NodeView& node) const;
  uint64_t size(const NodeView& node) const;
  // By the last heartbeat. Of a node that has not told yet, no space is known, and it takes writes.
  std::optional<ClassSpace> space(NodeId node) const;
  std::optional<uint64_t> free_bytes(NodeId node) const;
  bool accepts_writes(NodeId node) const;
  // For sums over all nodes. Until its first heartbeat, a node counts as empty disks of its size.
  ClassSpace assumed_space(const NodeView& node) const;

 private:
  const ClusterView& cluster_;
  const Members& members_;
  std::string name_;
};

// What the health of the cluster says about classes: pools with too few nodes, and full disks.
SymptomList class_troubles(const ClusterView& cluster, const Members& members);

}  // namespace dfs
