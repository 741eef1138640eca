// Chooses the servers that become heads. A cluster grows only if it can reach three heads: two
// would stop when either fails.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "broker/bus.h"
#include "messages/raft.h"

namespace dfs {

class HeadChoice {
 public:
  static constexpr Duration kOfferLasts = std::chrono::seconds(5);

  // A server with a fitting invitation could start a head at `broker`.
  void offer(NodeId node, std::string broker, Instant now);
  void withdraw(NodeId node) { offers_.erase(node); }
  // The servers with the lowest numbers go first.
  bool is_chosen(NodeId node, const std::vector<Member>& heads, Instant now) const;

 private:
  struct Offer {
    std::string broker;
    Instant at;
  };
  std::map<NodeId, Offer> offers_;
};

}  // namespace dfs
