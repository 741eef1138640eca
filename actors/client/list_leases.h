// Asks which mounts hold leases (messages/doors/leases.h).
#pragma once

#include <string>
#include <vector>

#include "actors/client/client.h"
#include "messages/doors/leases.h"

namespace dfs {

// All leases at, above and below the path that the user may see. Heads of an earlier version have
// none.
Task<Result<std::vector<LeaseView>>> list_leases(Client& client, std::string path);

}  // namespace dfs
