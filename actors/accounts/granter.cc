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

// The ticket is signed when the log has taken the session. Signing is a function of what it took,
// so a repeated request gets the same one.
void Granter::propose_grant(const Envelope& envelope, std::string user, Type type, std::string body,
                            std::vector<SessionView> ended) {
  service_.propose_for(envelope, type, std::move(body),
                       [this, user = std::move(user), ended = std::move(ended)](
                           const Envelope& origin, const Result<Outcome>& outcome) {
                         if (!outcome || outcome->type == Type::Error)
                           return service_.answer(origin, outcome);
                         const auto granted = decode<Granted>(outcome->body);
                         if (!granted) return service_.refuse(origin, granted.error());
                         // Whoever uses another's address and request number is told no remembered
                         // outcome.
                         if (granted->ticket.user != user)
                           return service_.refuse(origin, wrong_password());
                         Rows rows(table_);
                         auto reply = signed_ticket(rows, *granted);
                         if (reply) {
                           const int64_t left = reply->expires_ms - replica_.time_ms();
                           reply->lasts_ms =
                               static_cast<uint32_t>(std::clamp<int64_t>(left, 0, UINT32_MAX));
                           reply->ended = ended;
                           const auto row = rows.get<UserRow>(keys::user(user));
                           if (row && *row) reply->source = (*row)->source;
                         }
                         service_.answer_with(origin, reply);
                       });
}

}  // namespace dfs::lock
