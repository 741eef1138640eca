// Which groups have copies, and which are the slots of a band. Heads of an earlier version may have
// given one number to two groups after a restore, so the headers of blocks can contradict each
// other. The newest claim wins.
#pragma once

#include <map>
#include <optional>
#include <utility>

#include "messages/ids.h"
#include "messages/redundancy.h"

namespace dfs {

class GroupShapes {
 public:
  struct Shape {
    ErasureCode code = {};  // not set: copies
    uint32_t slot = 0;
    bool operator==(const Shape&) const = default;
  };
  static constexpr Epoch kCertain = UINT64_MAX;

  // A group with copies, or a band, began at `first` in this epoch.
  void claim(GroupId first, ErasureCode code, Epoch epoch);
  std::optional<Shape> of(GroupId group) const;  // nothing: no block names it
  GroupId any_band(ErasureCode code) const;      // there must be one

 private:
  bool take(GroupId first, ErasureCode code);
  void settle();

  std::map<std::pair<GroupId, ErasureCode>, Epoch> claims_;
  std::map<GroupId, Shape> shapes_;
};

}  // namespace dfs
