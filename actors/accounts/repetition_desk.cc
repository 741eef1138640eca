#include "actors/accounts/repetition_desk.h"

#include <optional>

#include "messages/teams/groups.h"
#include "messages/users.h"

namespace dfs::lock {

namespace {

// What the log remembers of a request that has succeeded, if that request can end its own ticket.
std::optional<Type> success_of(Type request) {
  switch (request) {
    case ChangePassword::kType:
      return Type::None;  // Granted is no message
    case LogOut::kType:
      return LogOut::Reply::kType;
    case EndSession::kType:
      return EndSession::Reply::kType;
    case ChangeUser::kType:
      return ChangeUser::Reply::kType;
    case RemoveUser::kType:
      return RemoveUser::Reply::kType;
    case ChangeGroup::kType:
      return ChangeGroup::Reply::kType;
    default:
      return std::nullopt;
  }
}

}  // namespace

bool RepetitionDesk::receive(const Envelope& envelope) {
  const Header& header = envelope.header;
  const std::optional<Type> success = success_of(header.type);
  if (!success) return false;
  std::optional<Outcome> first = service_.remembered(envelope);
  if (!first || first->type != *success) return false;
  const std::optional<Ticket> ended = tickets_.ended_ticket_of(envelope);
  if (!ended) return false;
  if (header.type != ChangePassword::kType) {
    service_.answer(envelope, *first);
    return true;
  }
  Result<ChangePassword> request = decode<ChangePassword>(envelope.body);
  if (!request) return false;
  scope_.spawn(grant_again(origin_of(envelope), ended->user, std::move(request->new_password.bytes),
                           std::move(*first)));
  return true;
}

// A thief of the ended ticket does not know the new password, and gets no new ticket.
Task<void> RepetitionDesk::grant_again(Envelope origin, std::string user, std::string password,
                                       Outcome first) {
  const Result<LogIndex> known =
      DFS_AWAIT(passwords_.check_password(user, std::move(password), origin));
  if (!known) co_return service_.refuse(origin, known.error());
  service_.answer_with(origin, granter_.ticket_of(first, user));
}

}  // namespace dfs::lock
