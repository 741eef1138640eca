// Lets dfsctl on the machine of a server find the cluster.
#pragma once

#include <string>

#include "cli/daemon/daemon.h"
#include "messages/users.h"

namespace dfs::cli {

// Writes `client.conf` in `home`, and also where dfsctl looks, unless that file is of another
// cluster. With `log_in`, dfsctl is logged in too. Returns the file that the user must name in
// DFS_CONFIG; empty: dfsctl finds the cluster by itself.
std::string publish_client_settings(const DaemonOptions& server, const std::string& home,
                                    const ClusterCard& card, const TicketReply* log_in);

}  // namespace dfs::cli
