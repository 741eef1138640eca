#include "actors/accounts/export_desk.h"

#include "actors/accounts/teams/team_rows.h"

namespace dfs::lock {

bool ExportDesk::receive(const Envelope& envelope) {
  return serve_if_among<ExportPeople, ImportPeople>(service_, *this, envelope);
}

void ExportDesk::on(const Envelope& envelope, const ExportPeople& request) {
  const auto asker = tickets_.asker_of(envelope);
  if (!asker) return service_.refuse(envelope, asker.error());
  // The read-only token of a backup will do.
  if (!sees_everybody(*asker))
    return service_.refuse(envelope, tickets_.admin_of(envelope).error());
  service_.read(envelope, request, export_people);
}

void ExportDesk::on(const Envelope& envelope, const ImportPeople& request) {
  const auto admin = tickets_.admin_of(envelope);
  if (!admin) return service_.refuse(envelope, admin.error());
  if (auto fit = check_people_level(); !fit) return service_.refuse(envelope, fit.error());
  const PlacePeople command{request.records, {admin->user, source_of(envelope.header)}};
  if (request.dry_run) {
    return service_.read(envelope, request, [command](Rows& rows, const ImportPeople&) {
      const Command entry{};
      PendingRows trial(rows.table(), entry, 1, kActor);
      return try_records(trial, command);
    });
  }
  service_.propose_for(
      envelope, command.kType, encode(command),
      [this](const Envelope& asker, const Result<Outcome>& o) { service_.answer(asker, o); });
}

}  // namespace dfs::lock
