// Sends any request to the heads. So a new operation needs no method of Client.
#pragma once

#include "actors/client/client_state.h"

namespace dfs {

// Uses the ticket and the deadline of the client. For a request with a `path`, it follows the
// symbolic links that the monitor finds in the way.
template <Request R>
Task<Result<typename R::Reply>> ask_monitor(Client& client, R request) {
  if constexpr (requires { request.path; }) {
    return client.state_->ask_there(std::move(request));
  } else {
    return client.state_->ask(std::move(request));
  }
}

// Sends the request as it is, with a deadline of its own; 0 means that of the client.
template <Request R>
Task<Result<typename R::Reply>> ask_within(Client& client, R request, Duration deadline) {
  return client.state_->ask(std::move(request), deadline);
}

}  // namespace dfs
