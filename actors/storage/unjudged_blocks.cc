#include "actors/storage/unjudged_blocks.h"

namespace dfs::storage {

void UnjudgedBlocks::doubt(GroupId group, ObjectId object) {
  const Place place{group, object};
  if (doubts_.size() < kDoubtsMax || doubts_.contains(place)) doubts_[place] = pass_;
}

void UnjudgedBlocks::begin_pass(std::map<GroupId, Digest> digests, int64_t young_ms) {
  ++pass_;
  seen_ = std::move(digests);
  young_ms_ = young_ms;
}

bool UnjudgedBlocks::may_skip(GroupId group) const {
  const auto doubt = doubts_.lower_bound({group, 0});
  if (doubt != doubts_.end() && doubt->first.first == group) return false;
  const auto before = settled_.find(group);
  const auto now = seen_.find(group);
  return before != settled_.end() && now != seen_.end() && before->second == now->second;
}

// A damaged copy serves nobody, and it stops each fill of its group. So it has no grace time.
bool UnjudgedBlocks::is_due(const BlockView& block) {
  if (block.bad || block.created_ms >= young_ms_) {
    seen_.erase(block.group);
    return block.bad;
  }
  return block.created_ms >= judged_before_ms_ || doubts_.contains({block.group, block.object});
}

void UnjudgedBlocks::end_pass() {
  std::erase_if(doubts_, [this](const auto& doubt) { return doubt.second < pass_; });
  settled_ = std::exchange(seen_, {});
  judged_before_ms_ = young_ms_;
}

}  // namespace dfs::storage
