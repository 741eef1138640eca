// Hashes and compares passwords. Whoever has failed too often must wait.
#pragma once

#include <string>

#include "actors/accounts/account_part.h"
#include "actors/accounts/audit.h"
#include "actors/accounts/passwords/log_in_limits.h"
#include "actors/accounts/passwords/password_queue.h"

namespace dfs::lock {

class PasswordChecks : private AccountPart {
 public:
  PasswordChecks(const AccountContext& context, LogInLimits& limits, Audit& audit)
      : AccountPart(context),
        limits_(limits),
        audit_(audit),
        queue_(bus_, settings_.password_checks_max, settings_.password_waits_max) {}

  Task<Result<PasswordHash>> hash_of(std::string password);
  // The entry that set the user's password, when that is `password`; `denied`, or `busy` when the
  // user or the source has to wait, otherwise.
  Task<Result<LogIndex>> check_password(std::string user, std::string password, Envelope origin);
  // The same for the client of a gateway.
  Task<Result<LogIndex>> check_relayed(RelayedLogIn who, std::string password);
  Task<Result<void>> check_share_password(std::string name, std::string password,
                                          PasswordHash known, std::string source);

 private:
  // Makes nobody wait. The audit gets a failure, with `source`.
  Task<Result<LogIndex>> compare_password(std::string user, std::string password,
                                          std::string source);

  LogInLimits& limits_;
  Audit& audit_;
  PasswordQueue queue_;
};

}  // namespace dfs::lock
