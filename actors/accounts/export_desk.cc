// What is asked about users and groups for another cluster.
#include "actors/accounts/teams/team_rows.h"
#include "actors/lock/lock_state.h"

namespace dfs {

void Lock::State::on(const Envelope& envelope, const ExportPeople& request) {
  const auto asker = asker_of(envelope);
  if (!asker) return refuse(envelope, asker.error());
  // The read-only token of a backup will do.
  if (!lock::sees_everybody(*asker)) return refuse(envelope, admin_of(envelope).error());
  read(envelope, request, lock::export_people);
}

void Lock::State::on(const Envelope& envelope, const ImportPeople& request) {
  const auto admin = admin_of(envelope);
  if (!admin) return refuse(envelope, admin.error());
  if (auto fit = check_people_level(); !fit) return refuse(envelope, fit.error());
  const lock::PlacePeople command{request.records, {admin->user, source_of(envelope.header)}};
  if (request.dry_run) {
    return read(envelope, request, [command](Rows& rows, const ImportPeople&) {
      const Command entry{};
      PendingRows trial(rows.table(), entry, 1, lock::kActor);
      return lock::try_records(trial, command);
    });
  }
  propose_for(envelope, command.kType, encode(command),
              [this](const Envelope& asker, const Result<Outcome>& o) { answer(asker, o); });
}

}  // namespace dfs
