// The names of directories that the kernel has evicted from its cache. The kernel evicts an unused
// name at any moment. While the heads are away, a look-up must still get the last answer.
#pragma once

#include <map>
#include <string_view>
#include <utility>

#include "actors/mount/heads/tree_cache.h"
#include "messages/lru_list.h"

namespace dfs::mount {

class EvictedNames {
 public:
  static constexpr size_t kNamesMax = 32 * 1024;  // then the oldest one goes

  EvictedNames() = default;
  EvictedNames(const EvictedNames&) = delete;
  EvictedNames& operator=(const EvictedNames&) = delete;

  // A directory has one name, and a name has one directory. So this replaces both.
  void add(Ino ino, NameIn name);
  Ino find(Ino directory, std::string_view name) const;  // 0: not known
  // For news about the name, or about the place of the inode. An unknown one does no harm.
  void forget(Ino directory, std::string_view name) { forget(find(directory, name)); }
  void forget(Ino ino);

 private:
  LruList<Ino, NameIn> by_inode_;
  std::map<std::pair<Ino, std::string_view>, Ino> by_name_;  // its texts point into by_inode_
};

}  // namespace dfs::mount
