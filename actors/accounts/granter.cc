#include "actors/accounts/granter.h"

#include <algorithm>

#include "actors/accounts/machine/operations.h"
#include "actors/accounts/passwords/log_in_limits.h"

namespace dfs::lock {

uint64_t Granter::fresh_session() {
  uint64_t session = 0;
  while (session == 0) session = bus_.random();
  return session;
}

Result<TicketReply> Granter::ticket_of(const Outcome& outcome, const std::string& user) {
  DFS_VALUE(const Granted granted, decode<Granted>(outcome.body));
  // Whoever uses another's address and request number is told no remembered outcome.
  if (granted.ticket.user != user) return wrong_password();
  Rows rows(table_);
  DFS_VALUE(TicketReply reply, signed_ticket(rows, granted));
  const int64_t left = reply.expires_ms - replica_.time_ms();
  reply.lasts_ms = static_cast<uint32_t>(std::clamp<int64_t>(left, 0, UINT32_MAX));
  const auto row = rows.get<UserRow>(keys::user(user));
  if (row && *row) reply.source = (*row)->source;
  return reply;
}

// The ticket is signed when the log has taken the session. Signing is a function of what it took,
// so a repeated request gets the same one.
void Granter::propose_grant(const Envelope& envelope, std::string user, Type type, std::string body,
                            std::vector<SessionView> ended) {
  service_.propose_for(envelope, type, std::move(body),
                       [this, user = std::move(user), ended = std::move(ended)](
                           const Envelope& origin, const Result<Outcome>& outcome) {
                         if (!outcome || outcome->type == Type::Error)
                           return service_.answer(origin, outcome);
                         Result<TicketReply> reply = ticket_of(*outcome, user);
                         if (reply) reply->ended = ended;
                         service_.answer_with(origin, reply);
                       });
}

}  // namespace dfs::lock
