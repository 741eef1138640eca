#include "actors/mount/heads/dependents.h"

#include <algorithm>

namespace dfs::mount {

void Dependents::add_lost(const PendingChange& lost) {
  const Type type = lost.change.type;
  if (type == Type::MakeInode) unborn_.insert(lost.subject());
  if (type == Type::MakeInode || lost.is_of_inode()) spoiled_.insert(lost.subject());
  if (type == Type::AddName || type == Type::MoveName) misnamed_.insert(lost.subject());
}

bool Dependents::includes(const PendingChange& later) const {
  const auto has_it = [&](const std::set<Ino>& inodes) {
    return inodes.contains(later.subject()) || inodes.contains(later.change.victim);
  };
  return std::ranges::any_of(later.touched, [this](Ino ino) { return unborn_.contains(ino); }) ||
         has_it(spoiled_) || (!later.is_of_inode() && has_it(misnamed_));
}

}  // namespace dfs::mount
