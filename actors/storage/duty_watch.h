// For a node that is part of a server: asks the heads what the server shall do. Only the node can
// ask, because the heads know the server by the address and the key of its node.
#pragma once

#include <functional>

#include "actors/storage/membership.h"
#include "broker/calls.h"
#include "broker/task.h"
#include "messages/cluster/probes.h"
#include "messages/cluster/servers.h"

namespace dfs::storage {

// The node calls these on its own thread.
struct DutyListener {
  std::function<GetServerDuty()> request = {};  // empty: the node is not part of a server
  // `keys` is empty unless the duty says `be_head`.
  std::function<void(Result<ServerDuty> duty, HeadKeys keys)> heard = {};
  std::function<std::string()> closed_door = {};  // why one does not open; empty: all are open
  std::function<void(ProbeTarget)> joined = {};
};

// Asks every second, and never ends.
Task<void> watch_duty(Bus& bus, Calls& calls, const Membership& membership, DutyListener listener);

}  // namespace dfs::storage
