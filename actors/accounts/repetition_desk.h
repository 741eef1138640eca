// Some changes end the ticket that they came with: a new password, for example. If the answer gets
// lost, the client repeats the request with that ticket. This desk gives it the first answer.
#pragma once

#include <string>

#include "actors/accounts/account_part.h"
#include "actors/accounts/granter.h"
#include "actors/accounts/password_checks.h"
#include "actors/accounts/ticket_desk.h"

namespace dfs::lock {

class RepetitionDesk : private AccountPart {
 public:
  RepetitionDesk(const AccountContext& context, TicketDesk& tickets, PasswordChecks& passwords,
                 Granter& granter)
      : AccountPart(context), tickets_(tickets), passwords_(passwords), granter_(granter) {}

  // Returns false if the request is no such repetition. This desk never changes a user.
  bool receive(const Envelope& envelope);

 private:
  Task<void> grant_again(Envelope origin, std::string user, std::string password, Outcome first);

  TicketDesk& tickets_;
  PasswordChecks& passwords_;
  Granter& granter_;
};

}  // namespace dfs::lock
