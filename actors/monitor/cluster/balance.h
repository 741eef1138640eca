// Which copies should move to other nodes so that all are about equally full, and every node that
// takes data gets some. A pure decision, as in placement.h.
//
// The wishes, the first before the others: every pool has groups that can be written with all
// copies; every node has at least half of its share of each pool's groups; members of a group are
// on distinct hosts and racks where that can be; and nodes are equally full. No move for a later
// wish undoes an earlier one, and each brings its own closer: so it comes to an end, and nothing
// moves to and fro, whatever the sizes of nodes and groups.
#pragma once

#include <string>
#include <vector>

#include "actors/monitor/rows/commands.h"
#include "messages/cluster.h"

namespace dfs {

struct BalanceNode {
  NodeId node = 0;
  std::string host;  // empty: the node is its own
  std::string rack;
  uint64_t total = 0;
  uint64_t others = 0;  // used by what is in none of its groups
  bool takes = true;    // it may be given copies
  uint64_t spared = 0;  // bytes that copies must leave free
};

struct BalanceGroup {
  GroupId group = 0;
  PoolId pool = 0;
  std::vector<NodeId> members;
  uint64_t bytes = 0;  // of one copy
  bool free = true;    // it may change
  std::vector<NodeId>
      hopeless;          // members that lack blocks and have no room for them: they go first
  bool used = true;      // false: it has never had data, and changes its nodes without a copy
  uint64_t padding = 0;  // a copy may need so much more than `bytes`
};

struct BalanceGoal {
  double gap = 0.10;    // between the fullest and the emptiest node, above which one is uneven
  bool began = false;   // then they are made about equal
  bool urgent = false;  // only what new data needs
  double fineness = 1;  // multiplies `gap`, and all other parts of a node's size
  bool only_hopeless = false;  // no other member moves
};

// The changes that should come first, at most `most`; none when all is well or as well as can be.
std::vector<GroupMembers> balance(const std::vector<BalanceNode>& nodes,
                                  const std::vector<BalanceGroup>& groups, const BalanceGoal& goal,
                                  size_t most);

}  // namespace dfs
