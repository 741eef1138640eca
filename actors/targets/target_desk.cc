// What the senders of events ask (messages/doors/key_events.h).
#include "actors/accounts/machine/operations.h"
#include "actors/lock/lock_state.h"

namespace dfs {

void Lock::State::on(const Envelope& envelope, const ReadTargetEvents& request) {
  read(envelope, request, [this](Rows& rows, const ReadTargetEvents& asked) {
    const Result<void> known = check_gateway_key(rows, asked.gateway);
    return known ? host.target_events(asked) : Result<KeyEventPage>(known.error());
  });
}

// A gateway that waits for its turn makes no log entry.
void Lock::State::on(const Envelope& envelope, const HoldTarget& request) {
  Rows rows(table);
  const Result<void> known = check_gateway_key(rows, request.gateway);
  if (!known) return refuse(envelope, known.error());
  const lock::KeepTarget command{request.target, request.sender, request.place, request.releases};
  const Result<bool> may_hold = lock::may_hold_target(rows, command, replica.time_ms());
  if (!may_hold) return refuse(envelope, may_hold.error());
  if (!*may_hold) return answer_with(envelope, Result<TargetHeld>(TargetHeld()));
  propose_for(envelope, command.kType, encode(command),
              [this](const Envelope& origin, const Result<Outcome>& o) { answer(origin, o); });
}

}  // namespace dfs
