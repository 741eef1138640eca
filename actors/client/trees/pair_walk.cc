#include "actors/client/trees/pair_walk.h"

namespace dfs::trees {

void PairWalk::enter(EntryPair pair) {
  Level level{std::move(pair.path)};
  for (size_t side = 0; side < 2; ++side) {
    if (!pair.sides[side] || !pair.sides[side]->directory()) continue;
    walks_[side].enter(std::move(*pair.sides[side]));
    level.cursors[side] = {true, false};
  }
  levels_.push_back(std::move(level));
}

void PairWalk::leave() {
  for (size_t side = 0; side < 2; ++side) {
    if (levels_.back().cursors[side].entered) walks_[side].leave();
  }
  levels_.pop_back();
}

Task<Result<std::optional<EntryPair>>> PairWalk::read() {
  Level& level = levels_.back();
  std::array<std::string, 2> names;
  for (size_t side = 0; side < 2; ++side) {
    Cursor& cursor = level.cursors[side];
    if (!cursor.held && !cursor.at_end) {
      Result<std::optional<WalkedEntry>> entry = DFS_AWAIT(walks_[side].read());
      if (!entry) {
        leave();
        co_return entry.error();
      }
      cursor.held = std::move(*entry);
      cursor.at_end = !cursor.held;
    }
    if (cursor.held) names[side] = cursor.held->name();
  }
  const bool both = !names[0].empty() && !names[1].empty();
  const std::string& name = both ? std::min(names[0], names[1]) : std::max(names[0], names[1]);
  if (name.empty()) {
    leave();
    co_return std::optional<EntryPair>();
  }
  EntryPair pair{level.path.empty() ? name : level.path + "/" + name, {}};
  for (size_t side = 0; side < 2; ++side) {
    if (names[side] == name) pair.sides[side].swap(level.cursors[side].held);
  }
  co_return std::optional(std::move(pair));
}

}  // namespace dfs::trees
