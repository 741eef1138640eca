#include "actors/client/group_shapes.h"

#include <algorithm>

namespace dfs {

void GroupShapes::claim(GroupId first, ErasureCode code, Epoch epoch) {
  const auto [known, is_new] = claims_.try_emplace({first, code}, epoch);
  if (is_new || epoch > known->second) {
    known->second = epoch;
    if (!take(first, code)) settle();
  }
}

std::optional<GroupShapes::Shape> GroupShapes::of(GroupId group) const {
  const auto found = shapes_.find(group);
  return found == shapes_.end() ? std::nullopt : std::optional(found->second);
}

GroupId GroupShapes::any_band(ErasureCode code) const {
  return std::ranges::find(shapes_, code, [](const auto& each) { return each.second.code; })->first;
}

bool GroupShapes::take(GroupId first, ErasureCode code) {
  for (uint32_t slot = 0; slot < code.slots(); ++slot) {
    const Shape wanted{code, slot};
    if (of(first + slot).value_or(wanted) != wanted) return false;
  }
  for (uint32_t slot = 0; slot < code.slots(); ++slot) shapes_[first + slot] = {code, slot};
  return true;
}

void GroupShapes::settle() {
  std::vector<std::pair<std::pair<GroupId, ErasureCode>, Epoch>> all(claims_.begin(),
                                                                     claims_.end());
  std::ranges::stable_sort(all, std::greater(), [](const auto& claim) { return claim.second; });
  shapes_.clear();
  for (const auto& [band, epoch] : all) take(band.first, band.second);
}

}  // namespace dfs
