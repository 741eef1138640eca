// A question to a node whose silence would be reported as a fault.
#pragma once

#include "actors/client/transfers/node_health.h"
#include "broker/calls.h"

namespace dfs {

// It asks again while the node says when to, and the deadline allows.
template <Request R>
Task<Result<Answer<R>>> call_patiently(Bus* bus, Calls* calls, NodeId node, std::string endpoint,
                                       R request, Duration deadline) {
  const Instant end = bus->now() + deadline;
  while (true) {
    CallOptions options;
    options.deadline = deadline;
    Result<Answer<R>> answer =
        DFS_AWAIT(calls->call<R>(endpoint, storage_address(node), request, std::move(options)));
    const Duration pause = std::chrono::milliseconds(answer ? 0 : answer.error().retry_after_ms);
    if (pause == Duration::zero() || bus->now() + pause >= end) co_return std::move(answer);
    DFS_AWAIT(sleep(*bus, pause));
  }
}

}  // namespace dfs
