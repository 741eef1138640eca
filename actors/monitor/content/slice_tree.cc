#include "actors/monitor/content/slice_tree.h"

#include <algorithm>

namespace dfs {

namespace {

Slice cut_slice(const Slice& slice, uint64_t from, uint64_t until) {
  const uint64_t begin = std::max(from, slice.file_offset);
  return {begin, std::min(until, slice.end()) - begin, slice.object,
          slice.object_offset + (begin - slice.file_offset)};
}

}  // namespace

Result<bool> visit_slices(Rows& rows, const std::vector<Slice>& root, uint64_t from, uint64_t until,
                          const VisitSlice& visit) {
  for (const Slice& slice : root) {
    if (std::max(from, slice.file_offset) >= std::min(until, slice.end())) continue;
    bool goes_on = true;
    if (is_index(slice.object)) {
      DFS_VALUE(const ObjectRow index, rows.require<ObjectRow>(keys::object(slice.object)));
      DFS_VALUE(goes_on, visit_slices(rows, index.slices, from, until, visit));
    } else {
      DFS_VALUE(goes_on, visit(cut_slice(slice, from, until)));
    }
    if (!goes_on) return false;
  }
  return true;
}

void SliceTree::Branch::fit() {
  slice.file_offset = below.front().slice.file_offset;
  slice.length = below.back().slice.end() - slice.file_offset;
}

SliceTree::SliceTree(VersionedRows& rows, Reasons& reasons, const std::vector<Slice>& root)
    : rows_(rows), reasons_(reasons) {
  for (const Slice& slice : root) {
    if (slice.length > 0) root_.push_back({slice});
  }
}

Result<void> SliceTree::open(Branch& branch) {
  if (!branch.below.empty()) return {};
  DFS_VALUE(const ObjectRow index, rows_.require<ObjectRow>(keys::object(branch.slice.object)));
  for (const Slice& slice : index.slices) branch.below.push_back({slice});
  reasons_.allow_indexes(1);
  return {};
}

Result<void> SliceTree::write(const Slice& slice) {
  DFS_CHECK(erase(slice.file_offset, slice.end()));
  return insert(root_, slice);
}

Result<void> SliceTree::erase(Branches& branches, uint64_t from, uint64_t until) {
  if (from >= until) return {};
  auto at = std::partition_point(branches.begin(), branches.end(),
                                 [&](const Branch& each) { return each.slice.end() <= from; });
  while (at != branches.end() && at->slice.file_offset < until) {
    const Slice old = at->slice;
    const bool keeps_front = old.file_offset < from;
    const bool keeps_back = old.end() > until;
    if (!keeps_front && !keeps_back) {
      at = branches.erase(at);
      continue;
    }
    if (is_index(old.object)) {
      DFS_CHECK(open(*at));
      DFS_CHECK(erase(at->below, from, until));
      at->fit();
    } else {
      at->slice = keeps_back ? cut_slice(old, until, UINT64_MAX) : cut_slice(old, 0, from);
      if (keeps_front && keeps_back) at = branches.insert(at, {cut_slice(old, 0, from)});
    }
    ++at;
  }
  return {};
}

Result<void> SliceTree::insert(Branches& branches, const Slice& slice) {
  const auto next = std::partition_point(branches.begin(), branches.end(), [&](const Branch& each) {
    return each.slice.file_offset < slice.file_offset;
  });
  const auto neighbour = next == branches.begin() ? next : next - 1;
  if (branches.empty() || !is_index(neighbour->slice.object)) {
    branches.insert(next, {slice});
    return {};
  }
  DFS_CHECK(open(*neighbour));
  DFS_CHECK(insert(neighbour->below, slice));
  neighbour->fit();
  return {};
}

// Spreads the slices evenly over as few new indexes as possible.
Result<void> SliceTree::pack(const std::vector<Slice>& slices, std::vector<Slice>& indexes) {
  const size_t count = (slices.size() + kIndexSlicesMax - 1) / kIndexSlicesMax;
  for (size_t i = 0; i < count; ++i) {
    std::vector<Slice> some(slices.data() + i * slices.size() / count,
                            slices.data() + (i + 1) * slices.size() / count);
    const uint64_t begin = some.front().file_offset;
    indexes.push_back({begin, some.back().end() - begin, 0, data_bytes(some)});
    DFS_VALUE(indexes.back().object, reasons_.make_index(std::move(some)));
  }
  return {};
}

// Changed neighbours are packed together. That splits full indexes and merges thin ones.
Result<std::vector<Slice>> SliceTree::store(const Branches& branches) {
  std::vector<Slice> stored;
  std::vector<Slice> changed;
  for (const Branch& branch : branches) {
    if (branch.below.empty()) {
      DFS_CHECK(pack(std::exchange(changed, {}), stored));
      stored.push_back(branch.slice);
    } else {
      DFS_VALUE(const std::vector<Slice> below, store(branch.below));
      changed.insert(changed.end(), below.begin(), below.end());
    }
  }
  DFS_CHECK(pack(changed, stored));
  return stored;
}

Result<std::vector<Slice>> SliceTree::store() {
  while (root_.size() == 1 && !root_.front().below.empty()) {
    root_ = std::exchange(root_.front().below, {});
  }
  DFS_VALUE(std::vector<Slice> root, store(root_));
  while (root.size() > kRootSlicesMax) DFS_CHECK(pack(std::exchange(root, {}), root));
  return root;
}

}  // namespace dfs
