#include "actors/targets/target_desk.h"

#include "actors/targets/target_machine.h"

namespace dfs::lock {

void TargetDesk::on(const Envelope& envelope, const ReadTargetEvents& request) {
  service_.read(envelope, request, [this](Rows& rows, const ReadTargetEvents& asked) {
    const Result<void> known = check_gateway_(rows, asked.gateway);
    return known ? events_of_(asked) : Result<KeyEventPage>(known.error());
  });
}

// A gateway that waits for its turn makes no log entry.
void TargetDesk::on(const Envelope& envelope, const HoldTarget& request) {
  Rows rows(table_);
  const Result<void> known = check_gateway_(rows, request.gateway);
  if (!known) return service_.refuse(envelope, known.error());
  const KeepTarget command{request.target, request.sender, request.place, request.releases};
  const Result<bool> may_hold = may_hold_target(rows, command, replica_.time_ms());
  if (!may_hold) return service_.refuse(envelope, may_hold.error());
  if (!*may_hold) return service_.answer_with(envelope, Result<TargetHeld>(TargetHeld()));
  service_.propose_for(
      envelope, command.kType, encode(command),
      [this](const Envelope& origin, const Result<Outcome>& o) { service_.answer(origin, o); });
}

}  // namespace dfs::lock
