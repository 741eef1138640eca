// Servers that have just arrived, or are back: whom they replace, and whether they have settled
// (machines.md).
#pragma once

#include <set>
#include <string>
#include <vector>

#include "actors/monitor/leader/leadership.h"
#include "messages/cluster/servers.h"

namespace dfs {

class Arrivals {
 public:
  // A head that lacks more entries has not caught up.
  static constexpr uint64_t kLagMax = 256;

  explicit Arrivals(const Leadership& head) : head_(head) {}

  // Takes the word of a server after the HeadKeeper, and fills in `unsettled`.
  void hear(NodeId node, const NodeRow& row, const GetServerDuty& asked, ServerDuty& duty);

 private:
  const NodeView* predecessor_of(const NodeView& node) const;
  // Takes the next step. Returns what the server waits for.
  std::string retire(const NodeView& predecessor);
  template <Message M>
  void propose(NodeId about, const M& command);
  std::string lack_of_head(const ServerDuty& duty) const;
  std::string lack_of_node(const NodeView& node, const NodeRow& row) const;

  const Leadership& head_;
  std::set<NodeId> changing_;  // a command about them is on its way into the log
};

}  // namespace dfs
