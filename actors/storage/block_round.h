// The place of a node in its round: it asks the heads about all its blocks, one page after the
// other, and then begins again. The round finds the garbage that nobody has told the node of.
#pragma once

#include <compare>
#include <cstdint>

#include "messages/blocks.h"

namespace dfs::storage {

class BlockRound {
 public:
  ListBlocks next_page(uint32_t limit) const {
    return {.after_object = place_.object,
            .after_index = place_.index,
            .after_group = place_.group,
            .limit = limit};
  }
  // The heads have answered for this page.
  void passed(const ListBlocksReply& page) {
    if (!page.more || page.blocks.empty()) {
      place_ = {place_.round + 1};
      return;
    }
    const BlockView& last = page.blocks.back();
    place_ = {place_.round, last.group, last.object, last.index};
  }

  // The node may have missed something. It hurries until it is at this place again.
  void hurry() {
    hurries_until_ = place_;
    ++hurries_until_.round;
  }
  bool hurries() const { return place_ < hurries_until_; }

 private:
  struct Place {
    uint64_t round = 0;
    GroupId group = 0;
    ObjectId object = 0;
    uint32_t index = UINT32_MAX;  // with the other defaults: before the first block
    auto operator<=>(const Place&) const = default;
  };

  Place place_;
  Place hurries_until_{1};  // a node that starts does not know what it has missed
};

}  // namespace dfs::storage
