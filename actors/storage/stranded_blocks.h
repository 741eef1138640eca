// Counts the blocks that may be only on this node, although it has left their groups. Readers do
// not ask a former holder, so the cluster is not healthy until the members have these blocks.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <set>

#include "messages/ids.h"

namespace dfs::storage {

class StrandedBlocks {
 public:
  // The node holds the group: nothing of it is stranded.
  void held(GroupId group) {
    counts_.erase(group);
    found_.erase(group);
  }
  // The node has lost the group without handing it over. Its blocks count until the members answer.
  void suspect(GroupId group, uint64_t blocks) {
    counts_[group] = blocks;
    unsure_.insert(group);
  }

  // A pass asks the members about the blocks of all groups that the node has left.
  void begin_pass() {
    found_.clear();
    unsure_.clear();
  }
  // The members lack so many of some blocks. Nothing: they did not say.
  void asked(GroupId group, std::optional<uint64_t> lacking) {
    if (!lacking) unsure_.insert(group);
    if (lacking.value_or(0) == 0) return;
    counts_[group] = std::max(counts_[group], found_[group] += *lacking);
  }
  // The pass has seen every block.
  void end_pass() {
    std::erase_if(counts_, [&](const auto& count) { return !unsure_.contains(count.first); });
    for (const auto& [group, blocks] : found_) counts_.emplace(group, blocks);
  }

  uint64_t count() const {
    uint64_t sum = 0;
    for (const auto& [group, blocks] : counts_) sum += blocks;
    return sum;
  }

 private:
  std::map<GroupId, uint64_t> counts_;
  std::map<GroupId, uint64_t> found_;  // in this pass
  std::set<GroupId> unsure_;           // likewise
};

}  // namespace dfs::storage
