// The leader tells storage nodes of objects that died, so that they free the blocks at once. It
// promises nothing: a node that misses something asks about all its blocks (reclaim.h).
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "actors/monitor/rows/cluster_view.h"
#include "broker/calls.h"
#include "broker/task.h"
#include "messages/cluster/space.h"

namespace dfs {

class Freeing {
 public:
  // All of it outlives the Freeing.
  Freeing(Bus& bus, Calls& calls, Table& table, const ClusterView& cluster,
          std::function<int64_t()> time_ms)
      : bus_(bus), calls_(calls), table_(table), cluster_(cluster), time_ms_(std::move(time_ms)) {}
  ~Freeing();
  Freeing(const Freeing&) = delete;
  Freeing& operator=(const Freeing&) = delete;

  // Of those that died a moment ago, and from now on.
  void begin();

  // The holders of these groups will ask about their blocks of the object.
  void queue(ObjectId object, const std::vector<GroupId>& groups);

  // How often this leader has dropped news for the node, although it was up.
  uint64_t drops_for(NodeId node) const { return drops_.contains(node) ? drops_.at(node) : 0; }

  // Nodes free blocks now, or did until a moment ago: their next heartbeats tell of more room.
  bool makes_room() const;

 private:
  void look();
  Result<bool> queue_dead(int64_t until_ms);
  Task<void> tell(NodeId node);

  Bus& bus_;
  Calls& calls_;
  Table& table_;
  const ClusterView& cluster_;
  const std::function<int64_t()> time_ms_;  // that of the log
  Bus::TimerId timer_ = 0;
  std::string after_;  // the key of the last one that was queued
  std::map<NodeId, std::deque<DeadObject>> queues_;
  std::map<NodeId, uint64_t> drops_;
  std::set<NodeId> told_;         // those that are being told
  std::optional<Instant> freed_;  // when a node last said that it has freed blocks
  TaskScope scope_;               // last: its flows use all of the above
};

}  // namespace dfs
