// Starts the gateway in a process of dfsd, with the files that its settings name.
#pragma once

#include <string>

#include "broker/runtime/process.h"
#include "cli/daemon/daemon.h"

namespace dfs::cli {

struct GatewayActor {
  ActorThread* thread = nullptr;
  Bus* bus = nullptr;
};

struct OpenDoors {
  std::string console = {};  // URLs; empty: that door is closed
  std::string s3 = {};
  Result<void> outcome = {};
};

// Valid until the process stops. The main actor is the last one.
struct RunningGateway {
  std::vector<GatewayActor> actors;

  // Tries the ports that are not open yet. It waits for the main actor, and for its scheme.
  OpenDoors open_ports() const;
  void add_broker(const Link& broker) const;
};

// Reads the files that the settings name.
Result<gateway::Webhooks> open_webhooks(const gateway::WebhookOptions& options);

// The number of its actors: the setting, or else the cores that this process may use.
size_t gateway_actors(const DaemonOptions& options);

// Reads and checks the files that the settings name.
Result<GatewaySettings> gateway_settings(const DaemonOptions& options);

Result<RunningGateway> start_gateway(Process& process, const DaemonOptions& options,
                                     const GatewaySettings& settings);

}  // namespace dfs::cli
