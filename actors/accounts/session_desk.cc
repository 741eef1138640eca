// What is asked about sessions: beginning them, going on with them, ending them.
#include <algorithm>

#include "actors/accounts/machine/operations.h"
#include "actors/accounts/passwords/password_forms.h"
#include "actors/lock/lock_state.h"
#include "messages/crypto/hashes.h"
#include "messages/doors/relayed.h"
#include "messages/reasons.h"

namespace dfs {

namespace {

Error must_log_in_for(const char* what) {
  return Error{Code::denied,
               std::string("with a service token nobody can ") + what + "; log in",
               {{"reason", reason::kToken}}};
}

bool is_narrow(const Ticket& ticket) {
  return ticket.read_only || !ticket.below.empty();
}

bool is_administrator(Table& table, const std::string& name) {
  const auto user = Rows(table).get<lock::UserRow>(lock::keys::user(name));
  return user && *user && (*user)->role == Role::admin;
}

}  // namespace

Error wrong_password() {
  return Error{Code::denied,
               "the user and the password do not fit, or the user is locked",
               {{"reason", reason::kPassword}}};
}

Error must_wait(Duration wait) {
  const auto ms = std::chrono::ceil<std::chrono::milliseconds>(wait).count();
  return Error{
      Code::busy,
      "too many log-ins failed; the next one may be tried in " + std::to_string(ms) + " ms",
      {{"reason", reason::kThrottled}},
      static_cast<uint32_t>(ms)};
}

Error relayed_must_wait(Duration wait) {
  Error error = must_wait(wait);
  error.code = Code::denied;
  return error;
}

uint64_t Lock::State::fresh_session() {
  uint64_t session = 0;
  while (session == 0) session = bus.random();
  return session;
}

void Lock::State::on(const Envelope& envelope, const LogIn& request) {
  scope.spawn(log_in(origin_of(envelope), request));
}

Task<void> Lock::State::log_in(Envelope origin, LogIn request) {
  request.user = normal_user(request.user);
  if (asks_directory(request.user)) {
    DFS_AWAIT(log_in_by_directory(std::move(origin), std::move(request)));
    co_return;
  }
  const lock::RelayedLogIn who{source_of(origin.header), relayed_client(origin.header.from),
                               request.user};
  Task<Result<LogIndex>> checking =
      who.client.empty() ? check_password(request.user, std::move(request.password.bytes), origin)
                         : check_relayed(who, std::move(request.password.bytes));
  const Result<LogIndex> password = DFS_AWAIT(std::move(checking));
  if (!password) {
    refuse(origin, password.error());
    co_return;
  }
  lock::BeginSession command;
  command.user = request.user;
  command.password_index = *password;
  command.session = fresh_session();
  command.lasts_ms = ticket_ms();
  command.now_ms = replica.time_ms();
  command.source = source_of(origin.header);
  propose_grant(origin, command.user, command.kType, encode(command));
}

Task<Result<LogIndex>> Lock::State::check_password(std::string user, std::string password,
                                                   Envelope origin) {
  const std::string source = source_of(origin.header);
  // Who changes a password can guess only their own, so others at that source need not wait.
  const std::string counted = origin.header.type == Type::LogIn ? source : source + " " + user;
  const Duration wait =
      std::max(reign.users.wait(user, bus.now()), reign.sources.wait(counted, bus.now()));
  if (wait > Duration::zero()) co_return must_wait(wait);
  const Instant began = bus.now();
  reign.users.attempt(user, began);
  reign.sources.attempt(counted, began);
  DFS_AWAIT_VALUE(const LogIndex index, compare_password(user, std::move(password), source));
  reign.users.succeeded(user);
  reign.sources.give_back(counted, began);
  co_return index;
}

Task<Result<LogIndex>> Lock::State::check_relayed(lock::RelayedLogIn who, std::string password) {
  const Duration wait = reign.relayed.wait(who, bus.now());
  if (wait > Duration::zero()) co_return relayed_must_wait(wait);
  DFS_CO_VALUE(const auto row, Rows(table).get<lock::UserRow>(lock::keys::user(who.user)));
  // A wrong password may become right: with a new user, a new password, or the end of a lock.
  const std::string state = row && !row->locked ? std::to_string(row->password_index) : "";
  if (reign.guess_salt.empty()) reign.guess_salt = settings.random_bytes(kSaltBytes);
  const std::string guess = hash_bytes(HashKind::sha256, reign.guess_salt + state + " " + password);
  if (reign.relayed.has_failed(who, guess)) co_return wrong_password();
  reign.relayed.attempt(who, bus.now());
  const Result<LogIndex> index = DFS_AWAIT(
      compare_password(who.user, std::move(password), who.client + " via " + who.gateway));
  if (index) reign.relayed.succeeded(who, bus.now());
  if (index.code() == Code::denied) reign.relayed.failed(who, guess);
  co_return index;
}

// Takes as long for users that there are not.
Task<Result<LogIndex>> Lock::State::compare_password(std::string user, std::string password,
                                                     std::string source) {
  Rows rows(table);
  const auto row = rows.get<lock::UserRow>(lock::keys::user(user));
  if (!row) co_return row.error();
  PasswordHash known;
  const bool has_password = *row && !(*row)->password.empty();
  if (has_password) {
    known = (*row)->password;
  } else {
    known = {Blob{std::string(kSaltBytes, 's')}, Blob{std::string(kPasswordHashBytes, '\0')},
             settings.password_cost.passes, settings.password_cost.memory_bytes};
  }
  DFS_AWAIT_VALUE(const bool right, passwords.fits(std::move(password), std::move(known)));
  if (!right || !has_password || (*row)->locked) {
    reign.denials.add("login-failed", user, source, "log-in");
    note_denials();
    co_return wrong_password();
  }
  co_return (*row)->password_index;
}

// The ticket is signed when the log has taken the session. Signing is a function of what it took,
// so a repeated request gets the same one.
void Lock::State::propose_grant(const Envelope& envelope, std::string user, Type type,
                                std::string body, std::vector<SessionView> ended) {
  propose_for(envelope, type, std::move(body),
              [this, user = std::move(user), ended = std::move(ended)](
                  const Envelope& origin, const Result<Outcome>& outcome) {
                if (!outcome || outcome->type == Type::Error) return answer(origin, outcome);
                const auto granted = decode<lock::Granted>(outcome->body);
                if (!granted) return refuse(origin, granted.error());
                // Whoever uses another's address and request number is told no remembered outcome.
                if (granted->ticket.user != user) return refuse(origin, wrong_password());
                Rows rows(table);
                auto reply = lock::signed_ticket(rows, *granted);
                if (reply) {
                  const int64_t left = reply->expires_ms - replica.time_ms();
                  reply->lasts_ms = static_cast<uint32_t>(std::clamp<int64_t>(left, 0, UINT32_MAX));
                  reply->ended = ended;
                  const auto row = rows.get<lock::UserRow>(lock::keys::user(user));
                  if (row && *row) reply->source = (*row)->source;
                }
                answer_with(origin, reply);
              });
}

void Lock::State::on(const Envelope& envelope, const RenewTicket&) {
  const auto asker = asker_of(envelope, true);
  if (!asker) return refuse(envelope, asker.error());
  const lock::ExtendSession command{asker->session, ticket_ms(), replica.time_ms()};
  propose_grant(envelope, asker->user, command.kType, encode(command));
}

void Lock::State::on(const Envelope& envelope, const LogOut& request) {
  const auto asker = asker_of(envelope, true);
  if (!asker) return refuse(envelope, asker.error());
  if (request.everywhere && is_narrow(*asker)) {
    return refuse(envelope, must_log_in_for("end the sessions of the user"));
  }
  lock::FinishSessions command;
  command.session = request.everywhere ? 0 : asker->session;
  command.origin = {asker->user, source_of(envelope.header)};
  propose_for(envelope, command.kType, encode(command),
              [this](const Envelope& origin, const Result<Outcome>& o) { answer(origin, o); });
}

void Lock::State::on(const Envelope& envelope, const EndSession& request) {
  const auto asker = asker_of(envelope);
  if (!asker) return refuse(envelope, asker.error());
  if (is_narrow(*asker) && request.session != asker->session) {
    return refuse(envelope, must_log_in_for("end other sessions"));
  }
  lock::FinishSessions command;
  command.session = request.session;
  command.admin = asker->role == Role::admin;
  command.origin = {asker->user, source_of(envelope.header)};
  propose_for(envelope, command.kType, encode(command),
              [this](const Envelope& origin, const Result<Outcome>& o) { answer(origin, o); });
}

void Lock::State::on(const Envelope& envelope, const ListSessions& request) {
  const auto asker = asker_of(envelope);
  if (!asker) return refuse(envelope, asker.error());
  read(envelope, request, [asker = *asker](Rows& rows, const ListSessions& asked) {
    return lock::list_sessions(rows, asked, asker);
  });
}

void Lock::State::on(const Envelope& envelope, const ChangePassword& request) {
  const auto asker = asker_of(envelope, true);
  if (!asker) return refuse(envelope, asker.error());
  if (is_narrow(*asker)) return refuse(envelope, must_log_in_for("change the password"));
  const auto row = Rows(table).get<lock::UserRow>(lock::keys::user(asker->user));
  if (row && *row && !(*row)->source.empty()) {
    return refuse(envelope, Error{Code::invalid, "you log in by " + (*row)->source +
                                                     "; change your password there"});
  }
  if (lock::normal_password(request.old_password.bytes) ==
      lock::normal_password(request.new_password.bytes)) {
    return refuse(envelope, Error{Code::invalid, "the new password is the old one"});
  }
  scope.spawn(change_password(origin_of(envelope), request, *asker));
}

Task<void> Lock::State::change_password(Envelope origin, ChangePassword request, Ticket asker) {
  const Result<LogIndex> password =
      DFS_AWAIT(check_password(asker.user, std::move(request.old_password.bytes), origin));
  if (!password) {
    refuse(origin, password.error());
    co_return;
  }
  Result<PasswordHash> hash = DFS_AWAIT(hash_of(std::move(request.new_password.bytes)));
  if (!hash) {
    refuse(origin, hash.error());
    co_return;
  }
  Rows rows(table);
  Result<std::vector<SessionView>> ended = lock::tokens_of(rows, asker.user, lock::By::user);
  if (!ended) {
    refuse(origin, ended.error());
    co_return;
  }
  lock::ReplacePassword command;
  command.user = asker.user;
  command.password_index = *password;
  command.password = std::move(*hash);
  command.session = fresh_session();
  command.lasts_ms = ticket_ms();
  command.now_ms = replica.time_ms();
  command.source = source_of(origin.header);
  propose_grant(origin, command.user, command.kType, encode(command), std::move(*ended));
}

void Lock::State::on(const Envelope& envelope, const AddServiceToken& request) {
  const auto asker = asker_of(envelope);
  if (!asker) return refuse(envelope, asker.error());
  if (!request.user.empty() && normal_user(request.user) != asker->user &&
      asker->role != Role::admin) {
    deny(envelope, asker->user, "a token for somebody else");
    return refuse(envelope, Error{Code::denied,
                                  "only administrators make service tokens for others",
                                  {{"reason", reason::kRole}}});
  }
  const std::string owner = request.user.empty() ? asker->user : normal_user(request.user);
  if (request.others != ForOthers::none &&
      (asker->role != Role::admin || !is_administrator(table, owner))) {
    deny(envelope, asker->user, "a token for a mount");
    return refuse(envelope, Error{Code::denied,
                                  "only administrators make a token that acts for the users of a "
                                  "machine, and only in the name of an administrator",
                                  {{"reason", reason::kRole}}});
  }
  lock::IssueToken command;
  command.others = request.others;
  command.user = owner;
  command.label = request.label;
  command.below = request.below;
  command.read_only = request.read_only;
  command.session = fresh_session();
  command.lasts_ms = request.lasts_ms;
  command.now_ms = replica.time_ms();
  command.by_session = asker->session;
  command.origin = {asker->user, source_of(envelope.header)};
  when_confirmed(envelope, command, [this, command](const Envelope& confirmed) {
    propose_grant(confirmed, command.user, command.kType, encode(command));
  });
}

}  // namespace dfs
