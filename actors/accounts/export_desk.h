// Exports users and groups for another cluster, and imports them.
#pragma once

#include "actors/accounts/account_part.h"
#include "actors/accounts/ticket_desk.h"
#include "messages/teams/people.h"

namespace dfs::lock {

class ExportDesk : private AccountPart {
 public:
  ExportDesk(const AccountContext& context, TicketDesk& tickets)
      : AccountPart(context), tickets_(tickets) {}

  // Returns false if the request is for another part.
  bool receive(const Envelope& envelope);
  void on(const Envelope& envelope, const ExportPeople& request);
  void on(const Envelope& envelope, const ImportPeople& request);

 private:
  TicketDesk& tickets_;
};

}  // namespace dfs::lock
