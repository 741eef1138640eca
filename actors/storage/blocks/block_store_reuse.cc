// Lets the space of removed blocks rest, so that new blocks can overwrite it.
#include <algorithm>

#include "actors/storage/blocks/block_store.h"

namespace dfs::storage {

namespace {

constexpr uint64_t kRestingSegments = 2;  // the bytes of so many segments may rest,
constexpr uint64_t kRestingPart = 8;      // but at most this part of the available space
// An empty active segment starts again from its beginning when this part of it rests.
constexpr uint64_t kWorthRestartPart = 8;

}  // namespace

void BlockStore::let_rest(const FreeRange& range) {
  resting_.add(range, bus_.now() + settings_.reuse_period);
  free_surplus();
}

void BlockStore::free_surplus() {
  const uint64_t bytes_max =
      std::min(kRestingSegments * settings_.segment_bytes, available_bytes(false) / kRestingPart);
  for (const FreeRange& range : resting_.take_surplus(bus_.now(), bytes_max)) {
    dead_.push_back(range);
  }
}

void BlockStore::review_reuse() {
  free_surplus();
  for (const uint32_t number : segments_.open_numbers()) {
    Segment& segment = *segments_.find(number);
    const bool emptied = segment.live_blocks == 0 && segment.unsettled.empty() &&
                         resting_.bytes_of(number) >= settings_.segment_bytes / kWorthRestartPart;
    // Closing cuts off the removed content that no new block has overwritten.
    const bool stale = segment.end < segment.stale_end && segment.stale_until <= bus_.now();
    if (!emptied && !stale) continue;
    segments_.retire(segment);
    close_if_done(segment);
  }
  reclaim();
}

std::optional<BlockStore::Reused> BlockStore::take_reusable() {
  const auto number = resting_.reusable();
  if (!number) return std::nullopt;
  Reused reused{*number, segments_.find(*number)->end, resting_.take(*number)};
  segments_.erase(*number);
  return reused;
}

// The file has its new name and nonce on the disk, so no scan can find the removed blocks.
void BlockStore::finish_reuse(const Reused& reused, Segment& successor) {
  bus_.log(Level::debug, "segment reused",
           {{"segment", uint64_t{successor.number}}, {"was", uint64_t{reused.number}}});
  successor.stale_end = reused.end;
  successor.stale_until = bus_.now() + settings_.reuse_period;
  Batch batch;
  erase_mark(batch, reused.number);
  for (const FreeRange& range : reused.ranges) erase_free(batch, range);
  if (auto kept = index_.write(batch); !kept) give_up(kept.error());
}

}  // namespace dfs::storage
