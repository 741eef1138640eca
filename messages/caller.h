// For whom a mount asks, when it serves all users of its machine.
#pragma once

#include <cstdint>
#include <vector>

#include "messages/message.h"

namespace dfs {

// For which local users the holder of a ticket may ask. Administrators may ask for all.
enum class ForOthers : uint8_t {
  none = 0,
  all = 1,       // the machine may act as root, so the heads leave all rights to its kernel
  not_root = 2,  // root becomes nobody, and the heads check each caller's rights too
};

inline constexpr size_t kCallerGroupsMax = 1024;

// A local user. Without `named`, the user of the ticket asks.
struct Caller {
  bool named = false;
  uint32_t uid = 0;
  uint32_t gid = 0;
  std::vector<uint32_t> groups = {};  // besides gid; they matter for ForOthers::not_root only
  const char* invalid() const {
    return groups.size() > kCallerGroupsMax ? "the caller has more than 1024 groups" : nullptr;
  }
  DFS_FIELDS(named, uid, gid, groups)
};

}  // namespace dfs
