// Adds, removes and demands second factors (messages/teams/second_factor.h).
#pragma once

#include "actors/accounts/granter.h"
#include "actors/accounts/machine/factor_machine.h"
#include "actors/accounts/password_checks.h"
#include "actors/accounts/ticket_desk.h"

namespace dfs::lock {

class FactorDesk : private AccountPart {
 public:
  FactorDesk(const AccountContext& context, TicketDesk& tickets, PasswordChecks& passwords,
             Granter& granter)
      : AccountPart(context), tickets_(tickets), passwords_(passwords), granter_(granter) {}

  // Returns false if the request is for another part.
  bool receive(const Envelope& envelope);
  void on(const Envelope& envelope, const ManageFactor& request);

 private:
  void show(const Envelope& envelope, const ManageFactor& request);
  Result<KeepFactor> command_of_admin(const Envelope& envelope, const ManageFactor& request);
  Task<void> serve_owner(Envelope origin, ManageFactor request);
  Result<FactorState> offer(const std::string& name);
  Result<KeepFactor> command_of_owner(const Envelope& origin, const ManageFactor& request,
                                      LogIndex password);
  Result<void> add_secret(const ManageFactor& request, KeepFactor& command);
  // `secret` is that of a new factor, or empty.
  void propose(const Envelope& envelope, const Result<KeepFactor>& command, std::string secret);
  Result<FactorState> state_after(const Outcome& outcome, const std::string& name,
                                  const std::string& secret);

  TicketDesk& tickets_;
  PasswordChecks& passwords_;
  Granter& granter_;
};

}  // namespace dfs::lock
