// Answers requests about groups.
#pragma once

#include "actors/accounts/account_part.h"
#include "actors/accounts/ticket_desk.h"
#include "messages/teams/groups.h"

namespace dfs::lock {

class GroupDesk : private AccountPart {
 public:
  GroupDesk(const AccountContext& context, TicketDesk& tickets)
      : AccountPart(context), tickets_(tickets) {}

  // Returns false if the request is for another part.
  bool receive(const Envelope& envelope);
  void on(const Envelope& envelope, const ChangeGroup& request);
  void on(const Envelope& envelope, const ListGroups& request);

 private:
  TicketDesk& tickets_;
};

}  // namespace dfs::lock
