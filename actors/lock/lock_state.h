// The inside of the Lock actor. Its parts are in files by concern: lock.cc (life cycle),
// requests.cc (what reaches it), users.cc and sessions.cc (what is asked about users), tickets.cc
// (judging them, and what is published).
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "actors/accounts/denials.h"
#include "actors/accounts/endings.h"
#include "actors/accounts/machine/commands.h"
#include "actors/accounts/outside/questions.h"
#include "actors/accounts/passwords/password_queue.h"
#include "actors/accounts/passwords/relayed_log_ins.h"
#include "actors/accounts/passwords/throttle.h"
#include "actors/lock/lock.h"
#include "actors/lock/lock_machine.h"
#include "actors/lock/lock_service.h"
#include "actors/replica/service.h"
#include "broker/announcer.h"
#include "broker/task.h"
#include "messages/events.h"
#include "messages/heads.h"
#include "messages/teams/groups.h"
#include "messages/teams/oidc.h"
#include "messages/user_names.h"
#include "messages/users.h"

namespace dfs {

struct Lock::State : Service {
  State(Bus& bus_, Replica& replica_, lock::LockMachine& machine_, Table& table_,
        LockSettings settings_, MonitorFacts host_);
  ~State() override;

  // Life cycle (lock.cc).
  void start();
  void lead();
  void begin();
  Task<void> found();
  void found_later(const Error& why);
  void end_founding();
  void serve();
  void follow();
  void stop();
  void cancel_timers();
  void command_failed(const char* name, const Error& error);
  bool founded() const override { return machine.founded(); }
  // Requests to the monitor may have the same numbers.
  void stamp(Command& command) const override;

  // Requests (requests.cc).
  void receive(Envelope& envelope);
  bool refused_outsider(const Envelope& envelope);
  void on(const Envelope& envelope, const ListHeads& request);
  void on(const Envelope& envelope, const TransferLead& request);
  void on(const Envelope& envelope, const Ping& request);
  void on(const Envelope& envelope, const ReadEvents& request);
  void on(const Envelope& envelope, const GetTicketKeys& request);
  void on(const Envelope& envelope, const GetHeadsTime& request);
  void on(const Envelope& envelope, const NoteCertificate& request);

  // A lost password (reset_password.cc).
  void on(const Envelope& envelope, const ResetPassword& request);
  Task<void> reset_password(Envelope origin, ResetPassword request);

  // Keys of tickets (ticket_keys.cc).
  void on(const Envelope& envelope, const RotateTicketKey& request);

  // Users (users.cc).
  void on(const Envelope& envelope, const AddUser& request);
  void on(const Envelope& envelope, const ChangeUser& request);
  void on(const Envelope& envelope, const RemoveUser& request);
  void on(const Envelope& envelope, const ListUsers& request);
  void on(const Envelope& envelope, const GetUserNames& request);
  void on(const Envelope& envelope, const GetFormerUids& request);
  void on(const Envelope& envelope, const SetSignUp& request);
  void on(const Envelope& envelope, const GetSignUp& request);
  void on(const Envelope& envelope, const SignUp& request);
  Task<void> add_user(Envelope origin, AddUser request, std::string by);
  Task<void> change_user(Envelope origin, ChangeUser request, std::string by);
  Task<void> sign_up(Envelope origin, SignUp request);
  Task<Result<PasswordHash>> hash_of(std::string password);
  Result<void> check_new_name(const std::string& name) const;
  Result<void> check_people_level() const;

  // Groups (teams/groups.cc).
  void on(const Envelope& envelope, const ChangeGroup& request);
  void on(const Envelope& envelope, const ListGroups& request);

  // Users and groups for another cluster (teams/exports.cc).
  void on(const Envelope& envelope, const ExportPeople& request);
  void on(const Envelope& envelope, const ImportPeople& request);

  // Log-ins by LDAP and OpenID Connect (teams/outside_log_ins.cc).
  bool asks_directory(const std::string& user);
  Task<void> log_in_by_directory(Envelope origin, LogIn request);
  void on(const Envelope& envelope, const BeginOidcLogIn& request);
  void on(const Envelope& envelope, const FinishOidcLogIn& request);
  Task<void> begin_oidc(Envelope origin);
  Task<void> finish_oidc(Envelope origin, FinishOidcLogIn request);
  Task<lock::Vouched> ask_provider(Envelope origin, FinishOidcLogIn request);
  // Asks the server with `question`, unless `user` or the source has to wait after failures.
  Task<lock::Vouched> ask_outside(Envelope origin, std::string user, lock::OutsideServer& server,
                                  std::function<lock::Vouched()> question);
  void admit(const Envelope& origin, const lock::Vouched& person, const char* source,
             uint64_t answer_number = 0);

  // Following the directory (teams/following.cc).
  bool may_follow() const;
  void follow_directory_after(Duration pause);
  Task<void> follow_directory();
  Task<Result<void>> follow_users(std::vector<std::string> names);
  Task<Result<void>> log_if_news(lock::FollowPerson command);
  Task<void> follow_leaver(lock::Person person);
  // Asks the directory about these users, if they are its people. An absent one refuses nobody.
  Task<Result<void>> confirm_users(std::vector<std::string> names);
  // Calls `then` unless the directory speaks against the maker or the owner of the token.
  void when_confirmed(const Envelope& envelope, const lock::IssueToken& token,
                      std::function<void(const Envelope&)> then);

  // Sessions (sessions.cc).
  void on(const Envelope& envelope, const LogIn& request);
  void on(const Envelope& envelope, const RenewTicket& request);
  void on(const Envelope& envelope, const LogOut& request);
  void on(const Envelope& envelope, const ChangePassword& request);
  void on(const Envelope& envelope, const AddServiceToken& request);
  void on(const Envelope& envelope, const ListSessions& request);
  void on(const Envelope& envelope, const EndSession& request);
  Task<void> log_in(Envelope origin, LogIn request);
  Task<void> change_password(Envelope origin, ChangePassword request, Ticket asker);
  // The entry that set the user's password, when that is `password`; `denied`, or `busy` when the
  // user or the source has to wait, otherwise.
  Task<Result<LogIndex>> check_password(std::string user, std::string password, Envelope origin);
  // The same for the client of a gateway.
  Task<Result<LogIndex>> check_relayed(lock::RelayedLogIn who, std::string password);
  // The same without a wait. The audit gets a failure, with `source`.
  Task<Result<LogIndex>> compare_password(std::string user, std::string password,
                                          std::string source);
  // Answers with the ticket that comes of it, which is one of `user`.
  void propose_grant(const Envelope& envelope, std::string user, Type type, std::string body,
                     std::vector<SessionView> ended = {});

  // Access keys (access_keys.cc).
  void on(const Envelope& envelope, const AddAccessKey& request);
  void on(const Envelope& envelope, const OpenAccessKey& request);
  void on(const Envelope& envelope, const IssueTemporaryKey& request);
  void on(const Envelope& envelope, const OpenBucket& request);
  // A cluster without tickets takes any key.
  Result<void> check_gateway_key(Rows& rows, const std::string& shown);

  // Targets of events (targets.cc).
  void on(const Envelope& envelope, const ReadTargetEvents& request);
  void on(const Envelope& envelope, const HoldTarget& request);

  // Shared links (shares.cc).
  void on(const Envelope& envelope, const AddShare& request);
  void on(const Envelope& envelope, const ListShares& request);
  void on(const Envelope& envelope, const OpenShare& request);
  Task<void> add_share(Envelope origin, AddShare request, Ticket asker);
  Task<void> visit_share(Envelope origin, OpenShare request);
  Task<Result<void>> check_share_password(std::string name, std::string password,
                                          PasswordHash known, std::string source);

  // Locks (locks.cc; lock_service.h).
  Result<lock::LockService::Asker> locker_of(const Envelope& envelope, const LockTarget* target,
                                             bool changes);
  Result<lock::LockService::Asker> ender_of(const Envelope& envelope, LockId lock);
  void on(const Envelope& envelope, const AcquireLock& request);
  void on(const Envelope& envelope, const AwaitLock& request);
  void on(const Envelope& envelope, const RenewLocks& request);
  void on(const Envelope& envelope, const ReleaseLock& request);
  void on(const Envelope& envelope, const BreakLock& request);
  void on(const Envelope& envelope, const ListLocks& request);

  // Tickets (tickets.cc).
  // Whose ticket the request carries. Counts what is refused.
  Result<Ticket> asker_of(const Envelope& envelope, bool may_be_first = false);
  Result<Ticket> admin_of(const Envelope& envelope);
  void deny(const Envelope& envelope, const std::string& user, const std::string& what);
  void learn_tickets();
  void publish_tickets();
  void note_denials();
  void tidy();
  void applied(const lock::LockMachine::Change& change);
  int64_t ticket_ms() const { return settings.ticket_lasts / std::chrono::milliseconds(1); }
  uint64_t fresh_session();

  Bus& bus;
  Replica& replica;
  lock::LockMachine& machine;
  Table& table;
  const LockSettings settings;
  const MonitorFacts host;
  bool stopping = false;
  std::optional<Announcer> announcer;  // of what any head serves
  std::string first_password;          // of the first administrator, while that is made
  bool founding = false;               // that password is on its way into the log
  std::vector<std::function<void()>> after_founding;
  lock::PasswordQueue passwords;
  lock::LockService locks;
  lock::Endings endings;
  lock::OutsideServer directory_server{bus};
  lock::OutsideServer provider_server{bus};
  lock::RepeatedLogIns repeated{bus};

  // What a leader keeps in memory. It begins afresh with each reign, and ends with it.
  struct Reign {
    std::unique_ptr<Announcer> announcer;
    TicketJudge judge;
    TicketKeys keys;
    lock::Throttle users{std::chrono::seconds(10)};
    lock::Throttle sources{std::chrono::seconds(60)};
    lock::RelayedLogIns relayed;
    std::string guess_salt;  // of the wrong passwords that `relayed` remembers
    lock::Denials denials;
    bool noting = false;  // NoteDenials is on its way into the log
    bool tidying = false;
    std::optional<Instant> told_waiting;  // that the users are still to come
    Bus::TimerId publish_timer = 0;
    Bus::TimerId denials_timer = 0;
    Bus::TimerId tidy_timer = 0;
    Bus::TimerId follow_timer = 0;
    lock::Witnesses witnesses;
  };
  Reign reign;

  TaskScope scope;  // last: its flows use all of the above
};

// Where a request came from, as far as is known.
std::string source_of(const Header& header);
// The same whatever was wrong, so a stranger does not learn who has an account here.
Error wrong_password();
// The refusal of a log-in that comes too soon.
Error must_wait(Duration wait);
// The same for the client of a gateway.
Error relayed_must_wait(Duration wait);

}  // namespace dfs
