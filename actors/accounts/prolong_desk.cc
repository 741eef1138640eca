#include "actors/accounts/prolong_desk.h"

#include <algorithm>

#include "actors/accounts/machine/operations.h"
#include "messages/reasons.h"

namespace dfs::lock {

namespace {

// No revocation names the ticket of a role, or that of a session that the heads have forgotten.
bool still_has_rights_of(const UserRow& user, const Ticket& ticket) {
  const auto is_member = [&](uint32_t gid) {
    return gid == user.gid || std::ranges::contains(user.groups, gid);
  };
  return user.uid == ticket.uid && !user.locked && !user.left &&
         (user.role == Role::admin || ticket.role != Role::admin) && is_member(ticket.gid) &&
         std::ranges::all_of(ticket.groups, is_member);
}

}  // namespace

bool ProlongDesk::receive(const Envelope& envelope) {
  return serve_if_among<ProlongTicket>(service_, *this, envelope);
}

void ProlongDesk::on(const Envelope& envelope, const ProlongTicket& request) {
  const Result<Ticket> asker = tickets_.asker_of(envelope);
  if (!asker) return service_.refuse(envelope, asker.error());
  service_.read(envelope, request, [this, ticket = *asker](Rows& rows, const ProlongTicket& asked) {
    return prolong(rows, asked, ticket);
  });
}

// The ticket keeps its session and its time of issue, so the same revocations end it.
Result<ProlongedTicket> ProlongDesk::prolong(Rows& rows, const ProlongTicket& request,
                                             Ticket ticket) {
  DFS_CHECK(access_keys_.check_gateway_key(rows, request.gateway));
  DFS_VALUE(const auto user, rows.get<UserRow>(keys::user(ticket.user)));
  if (!user || !still_has_rights_of(*user, ticket)) {
    return Error{Code::login_needed,
                 "the user is locked or removed, or has lost a right; ask an administrator",
                 {{"reason", reason::kRevoked}}};
  }
  const int64_t now_ms = replica_.time_ms();
  if (ticket.expires_ms - now_ms >= kProlongedMs / 2) return ProlongedTicket();
  ticket.expires_ms = std::max(now_ms, ticket.issued_ms) + kProlongedMs;
  DFS_VALUE(TicketReply reply, signed_ticket(rows, {ticket, {}}));
  return ProlongedTicket{std::move(reply.ticket)};
}

}  // namespace dfs::lock
