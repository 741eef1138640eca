// Lets a gateway finish the requests of a ticket that expires (ProlongTicket). It writes no row.
#pragma once

#include "actors/accounts/access_key_desk.h"
#include "messages/doors/prolonged.h"

namespace dfs::lock {

class ProlongDesk : private AccountPart {
 public:
  ProlongDesk(const AccountContext& context, TicketDesk& tickets, AccessKeyDesk& access_keys)
      : AccountPart(context), tickets_(tickets), access_keys_(access_keys) {}

  // Returns false if the request is for another part.
  bool receive(const Envelope& envelope);
  void on(const Envelope& envelope, const ProlongTicket& request);

 private:
  Result<ProlongedTicket> prolong(Rows& rows, const ProlongTicket& request, Ticket ticket);

  TicketDesk& tickets_;
  AccessKeyDesk& access_keys_;
};

}  // namespace dfs::lock
