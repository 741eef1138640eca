// A file that has come into a safer pool follows its directory in the background. The monitor tells
// what the file lacks until then.
#pragma once

#include <string>

#include "messages/namespace.h"

namespace dfs {

// VaultStatus::trouble begins so while such files may lack the vault.
inline constexpr const char* kFilesFollow = "files still follow their directories";

// what a file lacks until it has followed its directory
struct Following {
  bool any = false;       // some file of the cluster may still have to follow
  std::string pool = {};  // where this one goes; empty: it lacks nothing
  uint32_t copies = 0;    // of that pool
  bool lacks_vault = false;
  bool lacks_encryption = false;
  DFS_NUMBERED_MESSAGE(Following, 596, any, pool, copies, lacks_vault, lacks_encryption)
};
// Tells whether the content of a file still has to move into a safer pool. Errors as Stat.
struct GetFollowing {
  std::string path;
  using Reply = Following;
  const char* invalid() const { return bad_path(path); }
  DFS_NUMBERED_MESSAGE(GetFollowing, 597, path)
};

}  // namespace dfs
