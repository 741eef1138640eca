// The settings of the three roles of a server, as they follow from its own.
#pragma once

#include "cli/daemon/daemon.h"

namespace dfs::cli {

// From `listen` on: the broker (3), the other heads, the greeter, and the blocks.
inline constexpr int kServerPorts = 6;

// In each of `server.directories`.
inline constexpr const char* kServerHeadFolder = "/head";
inline constexpr const char* kServerKeysFolder = "/keys";
inline constexpr const char* kServerNodeFolder = "/storage";

// These need `advertise` and `brokers` in `server`. `home` is the directory that has the head.
DaemonOptions head_options(const DaemonOptions& server, const std::string& home);
DaemonOptions node_options(const DaemonOptions& server);
DaemonOptions gateway_options(const DaemonOptions& server);

// As check_options().
Result<void> check_server_options(const DaemonOptions& server);

}  // namespace dfs::cli
