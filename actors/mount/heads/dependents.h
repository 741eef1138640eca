// Finds the queued changes that cannot do without a refused one.
//
// Each change names the inodes and versions that it expects, so the heads refuse many such changes
// by themselves. They would take others, and do harm: a rename would put a file without its content
// over a good one, and an unlink would take the last name of a file whose new link is missing.
#pragma once

#include <set>

#include "actors/mount/heads/pending_change.h"

namespace dfs::mount {

class Dependents {
 public:
  // Call these in the order of the queue.
  void add_lost(const PendingChange& lost);
  bool includes(const PendingChange& later) const;

  const std::set<Ino>& spoiled() const { return spoiled_; }
  const std::set<Ino>& misnamed() const { return misnamed_; }

 private:
  std::set<Ino> unborn_;
  std::set<Ino> spoiled_;   // they lack content or attributes, or do not exist
  std::set<Ino> misnamed_;  // they lack a new name
};

}  // namespace dfs::mount
