// Lets a flow of the leader wait for commands of its own.
#pragma once

#include <functional>
#include <memory>
#include <optional>

#include "actors/monitor/leader/leadership.h"
#include "broker/task.h"

namespace dfs {

// A command on its way into the log. If it meets the lease of a mount, it goes there again until
// the mount has returned the lease or lost it.
class Proposal {
 public:
  template <Message M>
  Proposal(const Leadership& head, const M& command) : Proposal(head, M::kType, encode(command)) {}

  // Fails if the log has lost the command.
  Task<Result<Outcome>> outcome() const;
  // Also fails if the operation has refused it.
  Task<Result<std::string>> answer() const;

 private:
  struct State {
    std::optional<Result<Outcome>> outcome;
    Signal decided;
  };
  Proposal(const Leadership& head, Type type, std::string body);
  Task<Result<Outcome>> decision() const;

  Bus& bus_;
  std::shared_ptr<State> state_;
  std::function<void()> send_;
};

// Fails if the log loses the command, or if its operation refuses it.
template <Message M>
Task<Result<void>> apply_command(const Leadership& head, M command) {
  const Proposal proposal(head, command);
  DFS_AWAIT_OK(proposal.answer());
  co_return Result<void>();
}

}  // namespace dfs
