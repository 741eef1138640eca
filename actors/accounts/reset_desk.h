// Gives an administrator a new password, at the word of whoever has the key of the heads.
#pragma once

#include "actors/accounts/account_part.h"
#include "actors/accounts/audit.h"
#include "actors/accounts/password_checks.h"
#include "actors/accounts/passwords/log_in_limits.h"
#include "messages/users.h"

namespace dfs::lock {

class ResetDesk : private AccountPart {
 public:
  ResetDesk(const AccountContext& context, LogInLimits& limits, Audit& audit,
            PasswordChecks& passwords)
      : AccountPart(context), limits_(limits), audit_(audit), passwords_(passwords) {}

  // Returns false if the request is for another part.
  bool receive(const Envelope& envelope);
  void on(const Envelope& envelope, const ResetPassword& request);

 private:
  Task<void> reset_password(Envelope origin, ResetPassword request);

  LogInLimits& limits_;
  Audit& audit_;
  PasswordChecks& passwords_;
};

}  // namespace dfs::lock
