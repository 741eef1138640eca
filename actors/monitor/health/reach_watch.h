// Finds the storage nodes whose heartbeats arrive, but which do not answer at their address. The
// leader tries all nodes. Each node tries two others, because the leader's own machine may be the
// one behind a firewall. Each head listens to the nodes, so a new leader knows at once.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "actors/common/node_probe.h"
#include "actors/monitor/leader/leadership.h"

namespace dfs {

class ReachWatch {
 public:
  explicit ReachWatch(const Leadership& head);

  void begin() { probe_.begin(); }
  void stop() { probe_.stop(); }
  void tick(Duration step);
  // Who has missed the node for long enough. Empty for a node that answers.
  std::vector<std::string> witnesses_against(NodeId node) const;

 private:
  struct Suspicion {
    Duration lasts = {};
    std::vector<std::string> witnesses = {};
  };

  std::vector<NodeView> targets() const;

  const Leadership& head_;
  std::map<NodeId, Suspicion> suspicions_;
  NodeProbe probe_;
};

}  // namespace dfs
