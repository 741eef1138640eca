#include "actors/storage/blocks/resting_space.h"

#include <algorithm>

namespace dfs::storage {

void RestingSpace::add(const FreeRange& range, Instant until) {
  Rest& rest = rests_.try_emplace(range.segment, Rest{until}).first->second;
  rest.ranges.push_back(range);
  rest.bytes += range.bytes;
  bytes_ += range.bytes;
  ++ranges_;
}

std::vector<FreeRange> RestingSpace::take(uint32_t segment) {
  auto rest = rests_.extract(segment);
  if (!rest) return {};
  bytes_ -= rest.mapped().bytes;
  ranges_ -= rest.mapped().ranges.size();
  return std::move(rest.mapped().ranges);
}

std::vector<FreeRange> RestingSpace::take_surplus(Instant now, uint64_t bytes_max) {
  std::vector<FreeRange> surplus;
  while (const auto segment = first_to_go(now, bytes_max)) {
    const std::vector<FreeRange> ranges = take(*segment);
    surplus.insert(surplus.end(), ranges.begin(), ranges.end());
  }
  return surplus;
}

// The segment with the most live bytes is the least likely to become empty.
std::optional<uint32_t> RestingSpace::first_to_go(Instant now, uint64_t bytes_max) const {
  for (const auto& [number, rest] : rests_) {
    if (rest.until <= now) return number;
  }
  if (bytes_ <= bytes_max && ranges_ <= kRangesMax && rests_.size() <= kSegmentsMax) return {};
  const auto live_bytes = [this](const auto& rest) {
    return segments_.all().at(rest.first).live_bytes;
  };
  return std::max_element(
             rests_.begin(), rests_.end(),
             [&](const auto& a, const auto& b) { return live_bytes(a) < live_bytes(b); })
      ->first;
}

std::optional<uint32_t> RestingSpace::reusable() const {
  std::optional<uint32_t> best;
  for (const auto& [number, rest] : rests_) {
    const Segment& segment = segments_.all().at(number);
    if (segment.live_blocks != 0 || !segments_.closed(segment)) continue;
    // A punch or a cut that is still under way would destroy the new blocks.
    if (segment.freeing != rest.ranges.size()) continue;
    if (!best || rest.bytes > bytes_of(*best)) best = number;
  }
  return best;
}

uint64_t RestingSpace::bytes_of(uint32_t segment) const {
  const auto rest = rests_.find(segment);
  return rest == rests_.end() ? 0 : rest->second.bytes;
}

}  // namespace dfs::storage
