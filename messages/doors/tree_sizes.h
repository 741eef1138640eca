// The conversation "tree sizes": how much is below directories, without a walk. The heads keep
// these sums from feature level 11 on.
//
//   client → monitor:  GetTreeSizes → TreeSizes
#pragma once

#include <string>
#include <vector>

#include "messages/namespace.h"

namespace dfs {

inline constexpr size_t kSizedTreesMax = 128;  // of one request

// A file with several names counts once, in the directory of its first name.
struct TreeSize {
  // False: the path is no directory, the asker may not know, or the heads still count.
  bool known = false;
  uint64_t files = 0;   // regular ones
  uint64_t bytes = 0;   // their sizes
  uint64_t others = 0;  // symbolic links and special files
  uint64_t other_bytes = 0;
  uint64_t directories = 0;
  DFS_FIELDS(known, files, bytes, others, other_bytes, directories)
};
struct TreeSizes {
  std::vector<TreeSize> sizes;  // in the order of the request
  Freshness freshness;
  DFS_MESSAGE(TreeSizes, sizes, freshness)
};
// Asks for the sums of trees. A user gets those of a directory with a quota that they may list.
struct GetTreeSizes {
  std::vector<std::string> paths;
  bool stale = false;
  bool any = false;  // an administrator also wants those of directories without a quota
  using Reply = TreeSizes;
  const char* invalid() const {
    if (paths.size() > kSizedTreesMax) return "more than 128 paths";
    for (const std::string& path : paths) {
      if (const char* why = bad_path(path)) return why;
    }
    return nullptr;
  }
  DFS_MESSAGE(GetTreeSizes, paths, stale, any)
};

}  // namespace dfs
