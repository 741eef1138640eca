// Judges the tickets of requests, tells other actors how to judge them, and changes the key that
// signs them.
#pragma once

#include <optional>

#include "actors/accounts/account_part.h"
#include "actors/accounts/audit.h"
#include "messages/ticket.h"
#include "messages/users.h"

namespace dfs::lock {

class TicketDesk : private AccountPart {
 public:
  TicketDesk(const AccountContext& context, Audit& audit) : AccountPart(context), audit_(audit) {}
  ~TicketDesk() { cancel_timer(); }

  void cancel_timer() { bus_.cancel(publish_timer_); }
  // Forgets what this head knew as the leader.
  void reset();

  // Reads keys and revocations from the table. Publishes them now, and then once in each period.
  void refresh();

  // Whose ticket the request carries. Counts what is refused.
  Result<Ticket> asker_of(const Envelope& envelope, bool may_be_first = false);
  Result<Ticket> admin_of(const Envelope& envelope);
  // The ticket of the request, if it is genuine and was ended before its time.
  std::optional<Ticket> ended_ticket_of(const Envelope& envelope);
  // Refuses the request unless it comes from the cluster itself or from an administrator.
  bool refused_outsider(const Envelope& envelope);

  // Returns false if the request is for another part.
  bool receive(const Envelope& envelope);
  void on(const Envelope& envelope, const GetTicketKeys& request);
  void on(const Envelope& envelope, const RotateTicketKey& request);

 private:
  void learn_tickets();
  void publish_tickets();

  Audit& audit_;
  TicketJudge judge_;
  TicketKeys keys_;
  Bus::TimerId publish_timer_ = 0;
};

}  // namespace dfs::lock
