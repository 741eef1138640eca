// Lets a flow of the leader wait for commands of its own.
#pragma once

#include <memory>
#include <optional>

#include "actors/monitor/leader/leadership.h"
#include "broker/task.h"

namespace dfs {

// A command on its way into the log.
class Proposal {
 public:
  template <Message M>
  Proposal(const Leadership& head, const M& command) : bus_(head.bus) {
    head.service.propose(command, [state = state_](Result<Outcome> outcome) {
      state->outcome.emplace(std::move(outcome));
      state->decided.notify();
    });
  }

  // Fails if the log has lost the command.
  Task<Result<Outcome>> outcome() const;
  // Also fails if the operation has refused it.
  Task<Result<std::string>> answer() const;

 private:
  struct State {
    std::optional<Result<Outcome>> outcome;
    Signal decided;
  };

  Bus& bus_;
  std::shared_ptr<State> state_ = std::make_shared<State>();
};

// Fails if the log loses the command, or if its operation refuses it.
template <Message M>
Task<Result<void>> apply_command(const Leadership& head, M command) {
  const Proposal proposal(head, command);
  DFS_AWAIT_OK(proposal.answer());
  co_return Result<void>();
}

}  // namespace dfs
