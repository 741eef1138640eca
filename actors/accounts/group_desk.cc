// What is asked about groups.
#include "actors/accounts/machine/operations.h"
#include "actors/lock/lock_state.h"

namespace dfs {

void Lock::State::on(const Envelope& envelope, const ChangeGroup& request) {
  const auto admin = admin_of(envelope);
  if (!admin) return refuse(envelope, admin.error());
  if (request.action == GroupAction::bind) {
    if (auto fit = check_people_level(); !fit) return refuse(envelope, fit.error());
  }
  const lock::EditGroup command{request, {admin->user, source_of(envelope.header)}};
  propose_for(envelope, command.kType, encode(command),
              [this](const Envelope& asker, const Result<Outcome>& o) { answer(asker, o); });
}

void Lock::State::on(const Envelope& envelope, const ListGroups& request) {
  const auto asker = asker_of(envelope);
  if (!asker) return refuse(envelope, asker.error());
  read(envelope, request, [asker = *asker](Rows& rows, const ListGroups& asked) {
    return lock::list_groups(rows, asked, asker);
  });
}

}  // namespace dfs
