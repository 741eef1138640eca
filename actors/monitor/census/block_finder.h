// Asks the holders of a block whether it can be read. It serves one count.
#pragma once

#include <map>
#include <set>

#include "actors/monitor/leader/block_lists.h"
#include "actors/monitor/leader/leadership.h"

namespace dfs {

// The worse one is greater.
enum class Readability : uint8_t { readable, away, lost };

using BlockPlace = std::pair<ObjectId, uint32_t>;

class BlockFinder {
 public:
  BlockFinder(const Leadership& head, size_t lists_max) : head_(head), lists_max_(lists_max) {}

  // `block.group` is its band. Blocks in the order of their numbers need the fewest questions.
  Task<Readability> find(BlockName block);
  // A node that is up has given no answer or no heartbeat, so it has counted as away.
  bool has_met_silence() const { return !silent_.empty(); }

 private:
  // A part of the blocks that a node has of one group.
  struct Stretch {
    BlockPlace first;
    BlockPlace last;
    LogIndex as_of = 0;
    std::vector<BlockPlace> good = {};
  };

  Task<Readability> find_in(std::vector<GroupView> slots, BlockName block);
  Task<Readability> find_on(NodeId node, BlockName block);
  Readability without_copy_on(NodeId node);

  const Leadership& head_;
  const size_t lists_max_;
  std::map<std::pair<GroupId, NodeId>, Stretch> lists_;
  std::set<NodeId> silent_;  // each delays the count only once
};

}  // namespace dfs
