// Shares a file or a tree with a user or a group of the cluster, by access lists.
//
// A home is closed to others, so the files in it need not be. A user who gets something in it must
// pass through it. So everything beside the way gets an entry that shuts this user out.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "actors/client/client.h"
#include "actors/client/trees/access_lists.h"

namespace dfs::trees {

inline constexpr uint32_t kMayRead = 4;
inline constexpr uint32_t kMayWrite = 2;
inline constexpr uint32_t kMayPass = 1;
inline constexpr uint32_t kShutOut = 0;

// The directories above `path`, from the first private one down.
Task<Result<std::vector<std::string>>> private_way(Client& client, std::string path);

// No `rights`: takes them away. Returns how many entries of other owners it has left as they are.
Task<Result<uint64_t>> share_tree(Client& client, std::string root, ShareTarget target,
                                  std::optional<uint32_t> rights);

// `moved` has come from the directory `left`. Afterwards it is shared like its new directory, and
// no longer like its old one. What was shared by itself stays shared.
Task<Result<void>> reshare(Client& client, std::string left, std::string moved);

// As access(2) with W_OK.
Task<Result<void>> check_may_write(Client& client, std::string path);

}  // namespace dfs::trees
