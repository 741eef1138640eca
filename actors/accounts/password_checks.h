// Hashes and compares passwords. Whoever has failed too often must wait.
#pragma once

#include <string>

#include "actors/accounts/account_part.h"
#include "actors/accounts/audit.h"
#include "actors/accounts/machine/commands.h"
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

  Task<Result<PasswordHash>> hash_of(std::string password, std::string party = {});
  // The entry that set the user's password, when that is `password`; `denied`, or `busy` when the
  // user or the source has to wait, otherwise.
  Task<Result<LogIndex>> check_password(std::string user, std::string password, Envelope origin);
  // The same for a request without a ticket. The client of a gateway has counts of its own.
  Task<Result<LogIndex>> check_stranger(std::string user, std::string password, Envelope origin);
  // Call it after the password was right. The result is empty for a user who needs no code.
  // Errors: `denied`.
  Result<CodeProofs> check_code(const std::string& name, const std::string& code,
                                const Envelope& origin);
  Task<Result<void>> check_share_password(std::string name, std::string password,
                                          PasswordHash known, std::string source);

 private:
  Task<Result<LogIndex>> check_relayed(RelayedLogIn who, std::string password, std::string source);
  // Makes nobody wait. The audit gets a failure, with `source`.
  Task<Result<LogIndex>> compare_password(std::string user, std::string password,
                                          std::string source);

  LogInLimits& limits_;
  Audit& audit_;
  PasswordQueue queue_;
};

Error wrong_code();

}  // namespace dfs::lock
