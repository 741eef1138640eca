#include "actors/vault/timelines.h"

#include <algorithm>

namespace dfs::vault {

std::vector<VaultTimeline> without_overruled(std::vector<VaultTimeline> timelines) {
  std::vector<VaultTimeline> kept;
  while (!timelines.empty()) {
    const TimelineOrigin origin = kept.emplace_back(std::move(timelines.back())).origin;
    timelines.pop_back();
    if (origin.cause != kTimelineOfResume) continue;
    std::erase_if(timelines, [&origin](const VaultTimeline& each) {
      return each.newest.writer > origin.continues.writer &&
             each.origin.cause == kTimelineOfRestore;
    });
  }
  std::ranges::reverse(kept);
  return kept;
}

// The point that a timeline continues may be pruned, or later than the wanted time.
bool is_one_line(const std::vector<VaultTimeline>& timelines) {
  const auto forks = [](const VaultTimeline& earlier, const VaultTimeline& later) {
    return later.origin.continues < earlier.newest;
  };
  return std::ranges::adjacent_find(timelines, forks) == timelines.end();
}

}  // namespace dfs::vault
