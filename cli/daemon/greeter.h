// A client needs the cluster's public key before it can speak to a broker. The greeter tells it, on
// a plain port. That of a server also tells other servers where the heads are.
#pragma once

#include <functional>
#include <string>

#include "broker/runtime/process.h"
#include "messages/cluster/servers.h"

namespace dfs::cli {

// `broker` is where the broker of this machine listens, or would. It calls the functions on its
// own thread.
Result<void> start_greeter(Process& process, const std::string& broker,
                           std::function<ClusterCard()> card,
                           std::function<ServerList(const FindServers&)> find = {});

}  // namespace dfs::cli
