// Users, groups, sessions and keys, as the lock actor serves them. This class only connects the
// parts, and tells them when this head begins and ceases to lead.
#pragma once

#include <functional>
#include <vector>

#include "actors/accounts/access_key_desk.h"
#include "actors/accounts/endings.h"
#include "actors/accounts/export_desk.h"
#include "actors/accounts/factor_desk.h"
#include "actors/accounts/founder.h"
#include "actors/accounts/group_desk.h"
#include "actors/accounts/own_roles.h"
#include "actors/accounts/policy_desk.h"
#include "actors/accounts/prolong_desk.h"
#include "actors/accounts/repetition_desk.h"
#include "actors/accounts/reset_desk.h"
#include "actors/accounts/role_desk.h"
#include "actors/accounts/session_desk.h"
#include "actors/accounts/share_desk.h"
#include "actors/accounts/tidier.h"
#include "actors/accounts/user_desk.h"

namespace dfs::lock {

class Accounts {
 public:
  // What the accounts ask of their actor.
  struct Hooks {
    std::function<bool()> has_taken_over;   // nothing more is to come from an earlier version
    std::function<LogIndex()> last_number;  // of the entry that was applied last
    std::function<void()> serve;            // called once in a reign, when there are users
  };

  // All references must outlive this.
  Accounts(Service& service, Bus& bus, Replica& replica, Table& table,
           const AccountSettings& settings, const MonitorFacts& host, const bool& stopping,
           const Hooks& hooks);
  ~Accounts() { scope_.clear(); }
  Accounts(const Accounts&) = delete;
  Accounts& operator=(const Accounts&) = delete;

  void lead();
  // Begins to tidy, and to follow the directory.
  void begin_upkeep();
  void follow_directory();  // the next round begins now
  void follow();
  void stop();
  void after_founding(std::function<void()> then) { founder_.after_founding(std::move(then)); }

  // Returns false if the request is not about accounts.
  bool receive(const Envelope& envelope);
  void on(const Envelope& envelope, const NoteCertificate& request);

  // Tokens, access keys and certificates that end soon.
  Result<std::vector<Ending>> endings();
  void tokens_changed() { endings_.tokens_changed(); }

  Audit& audit() { return audit_; }
  TicketDesk& tickets() { return tickets_; }
  AccessKeyDesk& access_keys() { return access_keys_; }

 private:
  void forget_reign();

  TaskScope scope_;  // of all parts; the destructor ends its flows first
  const AccountContext context_;
  LogInLimits limits_;
  Endings endings_;
  Audit audit_;
  TicketDesk tickets_;
  PasswordChecks passwords_;
  Granter granter_;
  Founder founder_;
  Tidier tidier_;
  DirectoryFollower follower_;
  OutsideDesk outside_;
  UserDesk users_;
  ResetDesk resets_;
  GroupDesk groups_;
  ExportDesk exports_;
  SessionDesk sessions_;
  AccessKeyDesk access_keys_;
  RoleDesk roles_;
  ProlongDesk prolongs_{context_, tickets_, access_keys_};
  ShareDesk shares_;
  OwnRoles own_roles_;
  FactorDesk factors_;
  PolicyDesk policies_{context_, tickets_};
  RepetitionDesk repetitions_{context_, tickets_, passwords_, granter_};
};

}  // namespace dfs::lock
