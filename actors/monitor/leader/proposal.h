// Lets a flow of the leader wait for a command of its own.
#pragma once

#include <memory>
#include <optional>

#include "actors/monitor/leader/leadership.h"
#include "broker/task.h"

namespace dfs {

// Fails if the log loses the command, or if its operation refuses it.
template <Message M>
Task<Result<void>> apply_command(const Leadership& head, M command) {
  struct Proposal {
    std::optional<Result<Outcome>> outcome;
    Signal decided;
  };
  const auto proposal = std::make_shared<Proposal>();
  head.service.propose(command, [proposal](Result<Outcome> outcome) {
    proposal->outcome.emplace(std::move(outcome));
    proposal->decided.notify();
  });
  while (!proposal->outcome) DFS_AWAIT(proposal->decided.wait());
  DFS_AWAIT(sleep(head.bus, Duration::zero()));  // not on the stack of the replica
  DFS_CO_VALUE(const Outcome outcome, std::move(*proposal->outcome));
  if (outcome.type != Type::Error) co_return Result<void>();
  DFS_CO_VALUE(const ErrorReply refusal, decode<ErrorReply>(outcome.body));
  co_return refusal.to_error();
}

}  // namespace dfs
