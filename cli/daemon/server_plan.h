// Decides what a server is before anything starts: a founder, a new member, or what it was.
#pragma once

#include <string>

#include "cli/daemon/daemon.h"
#include "cli/daemon/server_home.h"

namespace dfs::cli {

struct ServerPlan {
  DaemonOptions options;  // with its address, its host, the brokers and the cluster's keys
  ServerHome home;
  ServerState state;       // to begin with
  std::string token = {};  // of its invitation
  bool is_newly_invited = false;
};

// Refuses taken ports, used directories and a bad invitation. It changes nothing, and it blocks.
Result<ServerPlan> plan_server(DaemonOptions options);
// Takes the directories, makes the keys of a new cluster, and saves the state.
Result<void> begin_plan(ServerPlan& plan);

}  // namespace dfs::cli
