// What a server asks of the cluster with the keys of its head. These calls block for some seconds
// at most. `head` has the settings of that head.
#pragma once

#include <string>

#include "actors/client/session.h"
#include "cli/daemon/daemon.h"
#include "messages/cluster/backup.h"

namespace dfs::cli {

// Its own broker comes first.
Result<SessionSettings> session_of_head(const DaemonOptions& head);

// It starts no restore.
Result<RestorePhase> restore_phase(const DaemonOptions& head);
// Returns a token for the node of this server.
Result<std::string> invite_own_node(const DaemonOptions& head);
// Whether the leader lists the head with this id.
Result<bool> is_listed(const DaemonOptions& head, MemberId id);

}  // namespace dfs::cli
