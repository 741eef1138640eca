// Steps through two trees side by side, name by name, to compare them.
#pragma once

#include <array>

#include "actors/client/trees/tree_walk.h"

namespace dfs::trees {

// One name, and what each tree has under it.
struct EntryPair {
  std::string path;  // as seen from the roots, which are ""
  std::array<std::optional<WalkedEntry>, 2> sides;
};

class PairWalk {
 public:
  PairWalk(TreeWalk first, TreeWalk second) : walks_{std::move(first), std::move(second)} {}

  // Enters each side of the pair that is a directory. The pair is that of the roots, or the one
  // that read() gave last.
  void enter(EntryPair pair);
  // The next name of the innermost directory. At its end, and after an error, the walk leaves it.
  Task<Result<std::optional<EntryPair>>> read();
  bool ended() const { return levels_.empty(); }
  const std::string& directory() const { return levels_.back().path; }

 private:
  struct Cursor {
    bool entered = false;
    bool at_end = true;
    std::optional<WalkedEntry> held = {};  // it waits for the other side to reach its name
  };
  struct Level {
    std::string path;
    std::array<Cursor, 2> cursors = {};
  };

  void leave();

  std::array<TreeWalk, 2> walks_;
  std::vector<Level> levels_;
};

}  // namespace dfs::trees
