// Tells a storage node that moved from a clone of it. Both join with a known uuid from a new
// endpoint. But the original of a clone goes on: it sends heartbeats, and its endpoint answers.
#pragma once

#include <map>
#include <utility>

#include "actors/monitor/cluster/members.h"
#include "broker/calls.h"
#include "broker/task.h"
#include "messages/cluster.h"

namespace dfs {

class NodeClones {
 public:
  static constexpr size_t kClaimsMax = 1024;

  // `patience`: after such a silence the node has left its old endpoint.
  NodeClones(Bus& bus, Calls& calls, const Members& members, Duration patience)
      : bus_(bus), calls_(calls), members_(members), patience_(patience) {}

  // Whether the node may join. `busy`: not known yet, so it is to ask again. `denied`: a clone.
  Result<void> check(const Join& request, const ClusterMap& map);

 private:
  using Claimant = std::pair<NodeId, uint64_t>;  // with the boot of its process
  struct Claim {
    Instant since;
    Instant asked;
    uint64_t boot = 0;  // these two: of the first heartbeat of another process since then
    uint64_t sequence = 0;
    bool vacant = false;  // the old endpoint refuses connections, or has another process
  };

  bool beats_on(const Claimant& who, Claim& claim) const;
  Task<void> knock(Claimant who, Link endpoint);

  Bus& bus_;
  Calls& calls_;
  const Members& members_;
  const Duration patience_;
  std::map<Claimant, Claim> claims_;
  TaskScope scope_;  // last: its flows use all of the above
};

}  // namespace dfs
