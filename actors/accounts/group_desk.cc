#include "actors/accounts/group_desk.h"

#include "actors/accounts/machine/operations.h"

namespace dfs::lock {

bool GroupDesk::receive(const Envelope& envelope) {
  return serve_if_among<ChangeGroup, ListGroups>(service_, *this, envelope);
}

void GroupDesk::on(const Envelope& envelope, const ChangeGroup& request) {
  const auto admin = tickets_.admin_of(envelope);
  if (!admin) return service_.refuse(envelope, admin.error());
  if (request.action == GroupAction::bind) {
    if (auto fit = check_people_level(); !fit) return service_.refuse(envelope, fit.error());
  }
  const EditGroup command{request, {admin->user, source_of(envelope.header)}};
  service_.propose_for(
      envelope, command.kType, encode(command),
      [this](const Envelope& asker, const Result<Outcome>& o) { service_.answer(asker, o); });
}

void GroupDesk::on(const Envelope& envelope, const ListGroups& request) {
  const auto asker = tickets_.asker_of(envelope);
  if (!asker) return service_.refuse(envelope, asker.error());
  service_.read(envelope, request, [asker = *asker](Rows& rows, const ListGroups& asked) {
    return list_groups(rows, asked, asker);
  });
}

}  // namespace dfs::lock
