// Starts the gateway in a process of dfsd, with the files that its settings name.
#pragma once

#include <string>

#include "broker/runtime/process.h"
#include "cli/daemon/daemon.h"

namespace dfs::cli {

using BrokerAdder = std::function<void(const Link&)>;

// Reads the files that the settings name.
Result<gateway::Webhooks> open_webhooks(const gateway::WebhookOptions& options);

// The number of its actors: the setting, or else the cores that this process may use.
size_t gateway_actors(const DaemonOptions& options);

// Returns its addresses, as the ready line has them. It fills `add_broker`, if given, with a
// function that tells the gateway of a further broker.
Result<std::string> start_gateway(Process& process, const DaemonOptions& options,
                                  BrokerAdder* add_broker = nullptr);

}  // namespace dfs::cli
