#include "actors/mount/attribute_cache.h"

#include <tuple>

namespace dfs::mount {

KnownInode* AttributeCache::find(Ino ino) {
  if (const auto found = young_.find(ino); found != young_.end()) return &found->second;
  auto node = old_.extract(ino);
  return node.empty() ? nullptr : &young_.insert(std::move(node)).position->second;
}

KnownInode& AttributeCache::learn(const InodeInfo& info, AsOf as_of) {
  KnownInode* known = find(info.ino);
  if (known == nullptr) {
    if (young_.size() >= kInodesMax / 2) {
      old_ = std::exchange(young_, {});
      find(kept_);
    }
    known = &young_[info.ino];
  }
  if (as_of.index >= known->as_of.index) {
    const InodeInfo& old = known->info;
    if (old.ino != 0 && std::tie(old.mode, old.uid, old.gid, old.has_acl) !=
                            std::tie(info.mode, info.uid, info.gid, info.has_acl)) {
      known->rights_changed = as_of.asked;
    }
    known->info = info;
    known->as_of = as_of;
  }
  return *known;
}

std::vector<Ino> AttributeCache::all() const {
  std::vector<Ino> inos;
  for (const auto* half : {&young_, &old_}) {
    for (const auto& [ino, known] : *half) inos.push_back(ino);
  }
  return inos;
}

}  // namespace dfs::mount
