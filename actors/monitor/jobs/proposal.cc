#include "actors/monitor/jobs/proposal.h"

namespace dfs {

Task<Result<Outcome>> Proposal::outcome() const {
  if (state_->outcome) co_return *state_->outcome;
  while (!state_->outcome) DFS_AWAIT(state_->decided.wait());
  DFS_AWAIT(sleep(bus_, Duration::zero()));  // not on the stack of the replica
  co_return *state_->outcome;
}

Task<Result<std::string>> Proposal::answer() const {
  DFS_AWAIT_VALUE(Outcome decided, outcome());
  if (decided.type != Type::Error) co_return std::move(decided.body);
  DFS_CO_VALUE(const ErrorReply refusal, decode<ErrorReply>(decided.body));
  co_return refusal.to_error();
}

}  // namespace dfs
