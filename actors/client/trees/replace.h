// Steps for flows that build a tree under another name, and then give it its place.
#pragma once

#include <string>

#include "actors/client/client.h"

namespace dfs::trees {

// Moves `from` to `to`, where anything may be, also a tree. It removes that last. After a failure,
// both have their names again.
Task<Result<void>> move_over(Client& client, std::string from, std::string to, LockOptions lock);

// Removes a tree that is no longer needed. It opens the asker's read-only directories in it first.
Task<Result<void>> discard(Client& client, std::string path, LockOptions lock);

// `denied` if discard() would fail for the user `uid`, at a directory of another user.
Task<Result<void>> check_may_discard(Client& client, std::string path, uint32_t uid);

}  // namespace dfs::trees
