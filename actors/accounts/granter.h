// Puts a session into the log, and answers with its signed ticket.
#pragma once

#include <string>
#include <vector>

#include "actors/accounts/account_part.h"
#include "actors/replica/state_machine.h"
#include "messages/users.h"

namespace dfs::lock {

class Granter : private AccountPart {
 public:
  explicit Granter(const AccountContext& context) : AccountPart(context) {}

  uint64_t fresh_session();
  // Answers with the ticket that comes of the command, which is one of `user`.
  void propose_grant(const Envelope& envelope, std::string user, Type type, std::string body,
                     std::vector<SessionView> ended = {});
  // The signed ticket of such a command, which has succeeded.
  Result<TicketReply> ticket_of(const Outcome& outcome, const std::string& user);
};

}  // namespace dfs::lock
