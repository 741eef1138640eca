// A refusal that rests on a wrong clock of the cluster is no fault of the client. Clients give up
// after 403, and try again after 503.
#pragma once

#include "actors/client/client.h"

namespace dfs::gateway::s3 {

// Turns an error with the cause `now_ms` into ServiceUnavailable while the heads doubt their time,
// or while the clock of the gateway is far from it. Returns other errors as they are.
Task<Error> unless_clock_is_doubted(Client& client, Error error);

}  // namespace dfs::gateway::s3
