// Answers requests about users. Passwords are hashed on the pool before anything goes into the log.
#pragma once

#include <string>

#include "actors/accounts/account_part.h"
#include "actors/accounts/granter.h"
#include "actors/accounts/password_checks.h"
#include "actors/accounts/passwords/log_in_limits.h"
#include "actors/accounts/ticket_desk.h"
#include "messages/user_names.h"
#include "messages/users.h"

namespace dfs::lock {

class UserDesk : private AccountPart {
 public:
  UserDesk(const AccountContext& context, LogInLimits& limits, TicketDesk& tickets,
           PasswordChecks& passwords, Granter& granter)
      : AccountPart(context),
        limits_(limits),
        tickets_(tickets),
        passwords_(passwords),
        granter_(granter) {}

  // Returns false if the request is for another part.
  bool receive(const Envelope& envelope);
  void on(const Envelope& envelope, const AddUser& request);
  void on(const Envelope& envelope, const ChangeUser& request);
  void on(const Envelope& envelope, const RemoveUser& request);
  void on(const Envelope& envelope, const SetSignUp& request);
  void on(const Envelope& envelope, const ListUsers& request);
  void on(const Envelope& envelope, const GetUserNames& request);
  void on(const Envelope& envelope, const GetFormerUids& request);
  void on(const Envelope& envelope, const GetSignUp& request);
  void on(const Envelope& envelope, const SignUp& request);

 private:
  Result<void> check_new_name(const std::string& name) const;
  Task<void> add_user(Envelope origin, AddUser request, std::string by);
  Task<void> change_user(Envelope origin, ChangeUser request, std::string by);
  Task<void> sign_up(Envelope origin, SignUp request);

  LogInLimits& limits_;
  TicketDesk& tickets_;
  PasswordChecks& passwords_;
  Granter& granter_;
};

}  // namespace dfs::lock
