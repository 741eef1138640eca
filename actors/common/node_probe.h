// Tries whether storage nodes answer at the addresses that they have announced. A heartbeat proves
// only that a node reaches the heads.
#pragma once

#include <functional>
#include <map>
#include <vector>

#include "broker/calls.h"
#include "messages/cluster.h"
#include "messages/cluster/examination.h"

namespace dfs {

// The next two nodes after `self` that are up. It prefers those of other hosts.
std::vector<NodeView> neighbours_of(const ClusterMap& map, NodeId self);

class NodeProbe {
 public:
  static constexpr Duration kPeriod = std::chrono::seconds(1);
  using Targets = std::function<std::vector<NodeView>()>;

  // A firewall may let old connections live. So `knocker`, if given, also tries new ones.
  NodeProbe(Bus& bus, Calls& calls, Targets targets, Examiner knocker = {})
      : bus_(bus), calls_(calls), targets_(std::move(targets)), knocker_(std::move(knocker)) {}

  void begin();  // twice is harmless
  void stop();
  // The nodes that have not answered for two periods, or accept no connection.
  std::vector<NodeId> unreached() const;

 private:
  struct Probed {
    Link endpoint;
    uint32_t misses = 0;  // periods in a row without an answer
    bool asking = false;
    bool closed = false;
  };

  Task<void> keep_probing();
  void probe(uint64_t round);
  Task<void> ping(NodeId node, Link endpoint);
  Task<void> knock(std::map<NodeId, std::string> doors);

  Bus& bus_;
  Calls& calls_;
  const Targets targets_;
  const Examiner knocker_;
  std::map<NodeId, Probed> nodes_;
  bool knocking_ = false;
  TaskScope scope_;  // last: its flows use all of the above
};

}  // namespace dfs
