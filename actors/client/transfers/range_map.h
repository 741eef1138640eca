// Values for ranges of bytes, without overlap. A new range replaces what was there.
#pragma once

#include <algorithm>
#include <map>
#include <vector>

#include "messages/doors/slices.h"

namespace dfs {

// `T` has size() and slice(offset, size), like Payload.
template <class T>
class RangeMap {
 public:
  using Map = std::map<uint64_t, T>;  // by offset

  void put(uint64_t offset, T value) {
    if (value.size() == 0) return;
    erase({offset, value.size()});
    bytes_ += value.size();
    map_.emplace(offset, std::move(value));
  }

  void erase(const FileRange& range) {
    auto at = first_behind(range.offset);
    while (range.length > 0 && at != map_.end() && at->first < range.end()) {
      const auto [offset, old] = *at;
      const uint64_t end = offset + old.size();
      at = map_.erase(at);
      bytes_ -= std::min(end, range.end()) - std::max(offset, range.offset);
      if (offset < range.offset) map_.emplace(offset, old.slice(0, range.offset - offset));
      if (end > range.end()) {
        map_.emplace(range.end(), old.slice(range.end() - offset, end - range.end()));
      }
    }
  }

  // Calls `visit(offset, value)` for what lies in the range, cut to it, until it returns false.
  template <class Visit>
  void visit(const FileRange& range, Visit visit) const {
    for (auto at = first_behind(range.offset); at != map_.end() && at->first < range.end(); ++at) {
      const uint64_t begin = std::max(at->first, range.offset);
      const uint64_t end = std::min(at->first + at->second.size(), range.end());
      if (!visit(begin, at->second.slice(begin - at->first, end - begin))) return;
    }
  }

  // Neighbours count as one.
  std::vector<FileRange> ranges() const {
    std::vector<FileRange> all;
    for (const auto& [offset, value] : map_) {
      if (all.empty() || all.back().end() != offset) all.push_back({offset, 0});
      all.back().length += value.size();
    }
    return all;
  }

  const Map& all() const { return map_; }
  bool empty() const { return map_.empty(); }
  uint64_t bytes() const { return bytes_; }
  uint64_t end() const { return empty() ? 0 : map_.rbegin()->first + map_.rbegin()->second.size(); }

 private:
  // The first that ends behind `offset`.
  typename Map::const_iterator first_behind(uint64_t offset) const {
    const auto next = map_.upper_bound(offset);
    if (next == map_.begin()) return next;
    const auto before = std::prev(next);
    return before->first + before->second.size() > offset ? before : next;
  }

  Map map_;
  uint64_t bytes_ = 0;
};

}  // namespace dfs
