// Tickets and passes of a client that lives longer than they do.
#include <algorithm>

#include "actors/client/operations/client_state.h"
#include "messages/cluster/passes.h"

namespace dfs {

namespace {

using std::chrono::milliseconds;

constexpr Duration kRenewAgainMin = std::chrono::seconds(1);

}  // namespace

bool Client::is_administrator() const {
  return state_->is_administrator;
}

void Client::State::take_ticket(std::string ticket) {
  bus.cancel(std::exchange(ticket_timer, 0));
  const auto known = unverified_ticket(ticket);
  is_administrator = ticket.empty() || (known && known->role == Role::admin);
  calls.set_ticket(std::move(ticket));
  cluster_name.take_ticket(known ? known->cluster : "");
  if (!known || known->must_change || known->expires_ms == kNoEndMs) return;
  const Duration lasts = milliseconds(known->expires_ms - known->issued_ms);
  const Duration left = milliseconds(known->expires_ms - bus.wall_ms());
  // A clock that is wrong, here or there, does not tell how much is left: then it is renewed now.
  const bool right = left > Duration::zero() && left <= lasts;
  const Duration wait =
      right ? std::max<Duration>(left - lasts / 2, kRenewAgainMin) : kRenewAgainMin;
  ticket_timer = bus.after(wait, [this, lasts] { scope.spawn(renew_ticket(lasts)); });
}

// A ticket of a program cannot be renewed, nor one of a session that ended: that is for whoever
// uses it to notice.
Task<void> Client::State::renew_ticket(Duration lasts) {
  const Result<TicketReply> renewed = DFS_AWAIT(ask_service(kLockService, RenewTicket{}));
  if (renewed) {
    take_ticket(renewed->ticket.bytes);
    // It was issued just now, whatever the clocks say.
    const Duration fresh = milliseconds(renewed->lasts_ms);
    if (ticket_timer != 0 && fresh > Duration::zero()) {
      bus.cancel(ticket_timer);
      const Duration wait = std::max<Duration>(fresh / 2, kRenewAgainMin);
      ticket_timer = bus.after(wait, [this, fresh] { scope.spawn(renew_ticket(fresh)); });
    }
    if (settings.ticket_renewed) settings.ticket_renewed(*renewed);
  } else if (is_retryable(renewed.code())) {
    const Duration wait = std::max<Duration>(lasts / 16, kRenewAgainMin);
    ticket_timer = bus.after(wait, [this, lasts] { scope.spawn(renew_ticket(lasts)); });
  }
}

// Where nobody is logged in, either none is needed or none is given.
Task<Result<void>> Client::State::take_pass() {
  if (!calls.has_ticket() || pass_timer != 0) co_return Result<void>();
  // Any head will do: nodes are to be looked at while none leads, too.
  DFS_AWAIT_VALUE(NodePass given, ask_service("monitor-replica", GetNodePass{}));
  pass = std::move(given.pass.bytes);
  if (pass.empty()) co_return Result<void>();
  const Duration lasts = milliseconds(given.lasts_ms);
  bus.cancel(pass_timer);
  pass_timer = bus.after(lasts / 2, [this, lasts] { scope.spawn(renew_pass(lasts)); });
  co_return Result<void>();
}

// One that is out of date is refused by the nodes, which tells why.
Task<void> Client::State::renew_pass(Duration lasts) {
  pass_timer = 0;
  const Result<void> taken = DFS_AWAIT(take_pass());
  if (taken || !is_retryable(taken.code()) || pass_timer != 0) co_return;
  const Duration wait = std::max<Duration>(lasts / 16, kRenewAgainMin);
  pass_timer = bus.after(wait, [this, lasts] { scope.spawn(renew_pass(lasts)); });
}

}  // namespace dfs
