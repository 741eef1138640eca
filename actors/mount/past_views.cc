#include "actors/mount/past_views.h"

namespace dfs::mount {

namespace {

constexpr uint64_t kFirstViewSlot = kByTimeSlot + 1;
constexpr uint64_t kViewSlots = (uint64_t{1} << 22) - kFirstViewSlot;

uint64_t hash_of_view(const PastView& view) {
  constexpr uint64_t kGolden = 0x9e3779b97f4a7c15;
  return (view.parent * kGolden + view.at.index) * kGolden >> 32;
}

}  // namespace

void PastViews::inherit() {
  for (auto& noted : notebook_.inherit<PastView>()) {
    const uint64_t slot = noted.value.slot;
    views_.add(slot, {std::move(noted.value), std::move(noted.note)});
  }
}

const PastView& PastViews::enter(PastView view) {
  for (uint64_t tried = hash_of_view(view);; ++tried) {
    view.slot = kFirstViewSlot + tried % kViewSlots;
    const auto taken = views_.find(view.slot);
    if (taken == views_.end()) break;
    if (taken->second.view == view) return *find(view.slot);
  }
  if (views_.size() == kViewsMax) views_.erase(views_.oldest());
  Note note = notebook_.write(view);
  const uint64_t slot = view.slot;
  return views_.add(slot, {std::move(view), std::move(note)})->second.view;
}

const PastView* PastViews::find(uint64_t slot) {
  const auto found = views_.find(slot);
  if (found == views_.end()) return nullptr;
  views_.touch(found);
  return &found->second.view;
}

}  // namespace dfs::mount
