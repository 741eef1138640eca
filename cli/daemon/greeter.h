// A client needs the cluster's public key before it can speak to a broker. The greeter tells it, on
// a plain port. It serves nothing else.
#pragma once

#include <functional>
#include <string>

#include "broker/runtime/process.h"
#include "messages/cluster/servers.h"

namespace dfs::cli {

// `broker` is where the broker of this machine listens, or would. It calls `card` on its own
// thread.
Result<void> start_greeter(Process& process, const std::string& broker,
                           std::function<ClusterCard()> card);

}  // namespace dfs::cli
