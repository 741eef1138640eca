#include "actors/monitor/jobs/proposal.h"

#include "broker/backoff.h"
#include "messages/doors/leases.h"

namespace dfs {

Proposal::Proposal(const Leadership& head, Type type, std::string body)
    : bus_(head.bus),
      state_(std::make_shared<State>()),
      send_([&head, type, body = std::move(body), state = state_] {
        state->outcome.reset();
        head.service.propose_encoded(type, body, [state](Result<Outcome> outcome) {
          state->outcome.emplace(std::move(outcome));
          state->decided.notify();
        });
      }) {
  send_();
}

Task<Result<Outcome>> Proposal::outcome() const {
  using std::chrono::milliseconds;
  const Instant end = bus_.now() + milliseconds(2 * kRecallMs);
  for (Backoff backoff(milliseconds(10), milliseconds(500));;) {
    Result<Outcome> decided = DFS_AWAIT(decision());
    if (!decided || !decided->is_transient || bus_.now() >= end) co_return decided;
    DFS_AWAIT(sleep(bus_, backoff.next()));
    send_();
  }
}

Task<Result<Outcome>> Proposal::decision() const {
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
