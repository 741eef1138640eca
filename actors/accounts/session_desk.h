// Begins, extends, lists and ends log-ins and service tokens.
#pragma once

#include "actors/accounts/account_part.h"
#include "actors/accounts/audit.h"
#include "actors/accounts/directory_follower.h"
#include "actors/accounts/granter.h"
#include "actors/accounts/outside_desk.h"
#include "actors/accounts/password_checks.h"
#include "actors/accounts/ticket_desk.h"
#include "messages/users.h"

namespace dfs::lock {

class SessionDesk : private AccountPart {
 public:
  SessionDesk(const AccountContext& context, Audit& audit, TicketDesk& tickets,
              PasswordChecks& passwords, Granter& granter, DirectoryFollower& follower,
              OutsideDesk& outside)
      : AccountPart(context),
        audit_(audit),
        tickets_(tickets),
        passwords_(passwords),
        granter_(granter),
        follower_(follower),
        outside_(outside) {}

  // Returns false if the request is for another part.
  bool receive(const Envelope& envelope);
  void on(const Envelope& envelope, const LogIn& request);
  void on(const Envelope& envelope, const RenewTicket& request);
  void on(const Envelope& envelope, const LogOut& request);
  void on(const Envelope& envelope, const EndSession& request);
  void on(const Envelope& envelope, const ListSessions& request);
  void on(const Envelope& envelope, const ChangePassword& request);
  void on(const Envelope& envelope, const AddServiceToken& request);

 private:
  Result<void> check_may_make_endless(Role role) const;
  Task<void> log_in(Envelope origin, LogIn request);
  Task<void> change_password(Envelope origin, ChangePassword request, Ticket asker);

  Audit& audit_;
  TicketDesk& tickets_;
  PasswordChecks& passwords_;
  Granter& granter_;
  DirectoryFollower& follower_;
  OutsideDesk& outside_;
};

}  // namespace dfs::lock
