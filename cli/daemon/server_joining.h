// What a server learns from its invitation. It blocks.
#pragma once

#include "cli/daemon/server_plan.h"

namespace dfs::cli {

// The invitation may stay in the settings of a member. It then only names further brokers.
Result<void> take_invitation(ServerPlan& plan);

}  // namespace dfs::cli
