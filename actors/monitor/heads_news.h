// Tells a client where the heads are, if it knows other ones (messages/cluster/known_heads.h).
#pragma once

#include <string>

#include "actors/replica/replica.h"
#include "broker/bus.h"

namespace dfs {

// Call it before the request is served, with an open replica. False: the request is for another
// cluster, and has been refused.
bool tell_of_heads(Bus& bus, const Replica& replica, const std::string& cluster,
                   const Envelope& request);

}  // namespace dfs
