// Log-ins by LDAP and by OpenID Connect. The leader asks the outside server; the log gets the
// result.
#pragma once

#include <functional>
#include <string>

#include "actors/accounts/account_part.h"
#include "actors/accounts/audit.h"
#include "actors/accounts/directory_follower.h"
#include "actors/accounts/granter.h"
#include "actors/accounts/monitor_facts.h"
#include "actors/accounts/password_checks.h"
#include "actors/accounts/passwords/log_in_limits.h"
#include "messages/teams/oidc.h"

namespace dfs::lock {

class OutsideDesk : private AccountPart {
 public:
  OutsideDesk(const AccountContext& context, const MonitorFacts& host, LogInLimits& limits,
              Audit& audit, PasswordChecks& passwords, Granter& granter,
              DirectoryFollower& follower)
      : AccountPart(context),
        host_(host),
        limits_(limits),
        audit_(audit),
        passwords_(passwords),
        granter_(granter),
        follower_(follower) {}

  bool asks_directory(const std::string& user);
  Task<void> log_in_by_directory(Envelope origin, LogIn request);

  // Returns false if the request is for another part.
  bool receive(const Envelope& envelope);
  void on(const Envelope& envelope, const BeginOidcLogIn& request);
  void on(const Envelope& envelope, const FinishOidcLogIn& request);

 private:
  Task<void> begin_oidc(Envelope origin);
  Task<Vouched> ask_provider(Envelope origin, FinishOidcLogIn request);
  Task<void> finish_oidc(Envelope origin, FinishOidcLogIn request);
  // Asks the server with `question`, unless `user` or the source has to wait after failures.
  Task<Vouched> ask_outside(Envelope origin, std::string user, OutsideServer& server,
                            std::function<Vouched()> question);
  void admit(const Envelope& origin, const Vouched& person, const char* source,
             uint64_t answer_number = 0);

  const MonitorFacts& host_;
  LogInLimits& limits_;
  Audit& audit_;
  PasswordChecks& passwords_;
  Granter& granter_;
  DirectoryFollower& follower_;
  OutsideServer provider_server_{bus_};
  RepeatedLogIns repeated_{bus_};
};

}  // namespace dfs::lock
