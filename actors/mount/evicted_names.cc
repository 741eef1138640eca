#include "actors/mount/evicted_names.h"

namespace dfs::mount {

void EvictedNames::add(Ino ino, NameIn name) {
  forget(ino);
  forget(name.directory, name.name);
  if (by_inode_.size() == kNamesMax) forget(by_inode_.oldest()->first);
  const NameIn& kept = by_inode_.add(ino, std::move(name))->second;
  by_name_[{kept.directory, kept.name}] = ino;
}

Ino EvictedNames::find(Ino directory, std::string_view name) const {
  const auto found = by_name_.find({directory, name});
  return found == by_name_.end() ? 0 : found->second;
}

void EvictedNames::forget(Ino ino) {
  const auto entry = by_inode_.find(ino);
  if (entry == by_inode_.end()) return;
  by_name_.erase({entry->second.directory, entry->second.name});
  by_inode_.erase(entry);
}

}  // namespace dfs::mount
