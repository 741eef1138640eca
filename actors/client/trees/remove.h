// Removes a file or a tree of any size.
#pragma once

#include "actors/client/client.h"

namespace dfs::trees {

// As Client::remove(). The heads remove a tree in one step if they can check the asker's rights to
// all of it at once. A larger tree goes in parts, and a failure then leaves the rest.
Task<Result<RemoveReply>> remove(Client& client, Remove request, LockOptions lock = {});

}  // namespace dfs::trees
