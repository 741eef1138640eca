// Decides what a server is before anything starts: a founder, a new member, or what it was.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "actors/vault/points.h"
#include "cli/daemon/address_choice.h"
#include "cli/daemon/daemon.h"
#include "cli/daemon/server_home.h"

namespace dfs::cli {

// The vault that a server restores, and the point in it (server_from_vault.h).
struct VaultSource {
  explicit VaultSource(VaultOrder its_order);

  const VaultOrder order;
  vault::Store store;
  vault::PointReader reader;
  vault::FoundPoint found;
};

struct ServerPlan {
  DaemonOptions options;  // with its address, its host, the brokers and the cluster's keys
  ServerHome home;
  ServerState state;       // to begin with
  std::string token = {};  // of its invitation
  bool is_newly_invited = false;
  bool follows_network = false;       // no setting names its address
  std::optional<HeadKeys> keys = {};  // that the operator has brought
  std::shared_ptr<VaultSource> vault = {};
  std::string welcome = {};  // to tell when the server is ready
};

// The reason of the error `unavailable` while the machine has no address.
inline constexpr const char* kNoNetwork = "no_network";
// The same while the name in `advertise` does not lead to this machine.
inline constexpr const char* kNameAstray = "name_astray";

// Refuses taken ports, used directories and a bad invitation. It changes nothing on this machine,
// and it blocks.
Result<ServerPlan> plan_server(DaemonOptions options);
// Takes the directories, makes the keys of a new cluster, and saves the state.
Result<void> begin_plan(ServerPlan& plan);

// Where a server with this state should be now.
OwnPlace place_for(const ServerState& state);

}  // namespace dfs::cli
