// Changing the key that tickets are signed with.
#include "actors/accounts/machine/operations.h"
#include "actors/lock/lock_state.h"

namespace dfs {

void Lock::State::on(const Envelope& envelope, const RotateTicketKey& request) {
  const auto admin = admin_of(envelope);
  if (!admin) return refuse(envelope, admin.error());
  const SignKeys pair = make_sign_keys(settings.random_bytes(kSeedBytes));
  lock::AddTicketKey command;
  command.secret.bytes = pair.secret;
  command.verify_key.bytes = pair.verify_key;
  command.at_once = request.at_once;
  command.origin = {admin->user, source_of(envelope.header)};
  propose_for(envelope, command.kType, encode(command),
              [this](const Envelope& origin, const Result<Outcome>& o) { answer(origin, o); });
}

}  // namespace dfs
