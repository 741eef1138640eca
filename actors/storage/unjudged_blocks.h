// Picks the blocks that the heads have not called live yet: new ones, damaged ones, and those whose
// last verdict was another one. The heads tell of a live block when its object dies or moves.
#pragma once

#include <cstdint>
#include <map>
#include <utility>

#include "messages/blocks.h"
#include "messages/repair.h"

namespace dfs::storage {

class UnjudgedBlocks {
 public:
  static constexpr size_t kDoubtsMax = 65'536;  // the round finds the others (block_round.h)

  // Older blocks count as judged.
  explicit UnjudgedBlocks(int64_t judged_before_ms) : judged_before_ms_(judged_before_ms) {}

  // The next pass asks about these blocks again.
  void doubt(GroupId group, ObjectId object);

  // `digests` are those of the groups that the node holds. Blocks from `young_ms` on must wait.
  void begin_pass(std::map<GroupId, Digest> digests, int64_t young_ms);
  // The group has not changed since a pass found nothing left to ask there.
  bool may_skip(GroupId group) const;
  // For each block of the other groups that the node holds.
  bool is_due(const BlockView& block);
  // The heads have answered for all blocks that were due.
  void end_pass();

 private:
  using Place = std::pair<GroupId, ObjectId>;

  int64_t judged_before_ms_;
  int64_t young_ms_ = 0;
  uint64_t pass_ = 0;
  std::map<Place, uint64_t> doubts_;   // in which pass each came up last
  std::map<GroupId, Digest> settled_;  // groups without young or damaged blocks, in the last pass
  std::map<GroupId, Digest> seen_;     // the same in this pass, so far
};

}  // namespace dfs::storage
