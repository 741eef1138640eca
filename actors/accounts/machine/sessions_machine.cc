#include <algorithm>

#include "actors/accounts/machine/factor_machine.h"
#include "actors/accounts/machine/lost_sessions.h"
#include "actors/accounts/machine/operations.h"
#include "messages/reasons.h"

namespace dfs::lock {

namespace {

constexpr uint32_t kSessionsOfUserMax = 1000;
// All that are told in one message (TicketKeys), with room for those that end together.
constexpr uint32_t kRevocationsMax = kBatchMax;
// Above this, all sessions of a user end instead of one, so that there is one for each user at
// most.
constexpr uint32_t kRevocationsMany = kRevocationsMax / 2;
// Likewise above so many of one user: nobody takes the room of the others.
constexpr size_t kRevocationsOfUser = 64;
// What administrators end finds room when nobody else does.
constexpr uint32_t kRevocationsKept = 1024;

Error wrong_password() {
  return Error{Code::denied,
               "the user and the password do not fit, or the user is locked",
               {{"reason", reason::kPassword}}};
}

Error no_session() {
  return Error{Code::login_needed,
               "the session has ended; log in with: dfsctl login",
               {{"reason", reason::kRevoked}}};
}

struct Mark {
  uint64_t number = 0;
  SessionRow row;
};

Result<std::vector<Mark>> sessions_of(PendingRows& rows, const std::string& name) {
  std::vector<uint64_t> numbers;
  const std::string prefix = keys::sessions_of(name);
  DFS_CHECK(rows.scan(prefix, after_prefix(prefix), [&](auto key, auto) {
    numbers.push_back(read_u64(key, prefix.size()));
    return true;
  }));
  std::vector<Mark> found;
  for (const uint64_t number : numbers) {
    auto row = rows.require<SessionRow>(keys::session(number));
    if (!row) return row.error();
    found.push_back({number, std::move(*row)});
  }
  return found;
}

void put_session(PendingRows& rows, uint64_t number, const SessionRow& session) {
  rows.put(keys::session(number), session);
  rows.put(keys::session_of(session.user, number), MarkRow());
  rows.put(keys::expiry(session.expires_ms, number), MarkRow());
  if (session.access_key.empty()) return;
  rows.put(keys::access_key(session.access_key), AccessKeyRow{number});
}

// Tickets of a user that ended: those that were issued up to `before_ms`, of which the last expires
// at `until_ms`.
void add_to(RevocationRow& revoked, const RevocationRow& more) {
  revoked.before_ms = std::max(revoked.before_ms, more.before_ms);
  revoked.until_ms = std::max(revoked.until_ms, more.until_ms);
}

RevocationRow tickets_of(const PendingRows& rows, const SessionRow& session) {
  const int64_t issued_ms = session.issued_ms == 0 ? rows.time_ms() : session.issued_ms;
  if (session.access_key.empty()) return {issued_ms, session.expires_ms};
  // A shared link has only short tickets, like an access key without an end.
  return {issued_ms, end_of_tickets(rows, session.share.empty() ? session.expires_ms : kNoEndMs)};
}

// What ended of the user before, in the table as it was before this command.
struct Ended {
  std::vector<std::string> keys;
  RevocationRow all;
};
Result<Ended> ended_of(PendingRows& rows, const std::string& name) {
  Ended ended;
  const std::string prefix = keys::revocations_of(name);
  DFS_CHECK(rows.scan(prefix, after_prefix(prefix), [&](auto key, auto value) {
    if (const auto row = decode<RevocationRow>(value)) add_to(ended.all, *row);
    ended.keys.emplace_back(key);
    return true;
  }));
  return ended;
}

// Of one session, or with 0 of all that the user had.
Result<void> revoke(PendingRows& rows, const std::string& name, uint64_t session,
                    const RevocationRow& revoked, By by) {
  auto all = rows.require<UsersRow>(keys::users());
  if (!all) return all.error();
  const uint32_t most = kRevocationsMax - (by == By::admin ? 0 : kRevocationsKept);
  if (all->revocations >= most) {
    return {Code::busy, "very many sessions ended lately; ask again later"};
  }
  ++all->revocations;
  all->version = rows.index();
  rows.put(keys::users(), *all);
  rows.put(keys::revocation(name, session), revoked);
  return {};
}

// One revocation for all that the user had, instead of those before.
Result<void> revoke_all(PendingRows& rows, const std::string& name, const Ended& before,
                        RevocationRow revoked, By by) {
  auto all = rows.require<UsersRow>(keys::users());
  if (!all) return all.error();
  for (const std::string& key : before.keys) rows.erase(key);
  all->revocations -= static_cast<uint32_t>(before.keys.size());
  rows.put(keys::users(), *all);
  add_to(revoked, before.all);
  return revoke(rows, name, 0, revoked, by);
}

// A ticket that is issued in the very millisecond in which others were revoked is none of those.
Result<int64_t> issue_time(PendingRows& rows, const std::string& name, int64_t now_ms) {
  auto revoked = rows.get<RevocationRow>(keys::revocation(name, 0));
  if (!revoked) return revoked.error();
  if (!*revoked) return now_ms;
  return std::max(now_ms, (*revoked)->before_ms + 1);
}

// A ticket of the session, which is put into the table with it.
Result<Granted> grant(PendingRows& rows, const UserRow& user, uint64_t number, SessionRow session,
                      int64_t now_ms) {
  auto all = rows.require<UsersRow>(keys::users());
  if (!all) return all.error();
  auto issued_ms = issue_time(rows, session.user, now_ms);
  if (!issued_ms) return issued_ms.error();
  session.issued_ms = std::max(session.issued_ms, *issued_ms);
  put_session(rows, number, session);
  return Granted{session_ticket(*all, user, number, session, *issued_ms), rows.receipt()};
}

int64_t end_of(const SessionRow& session, int64_t expires_ms) {
  const int64_t longest_ms = session.renewed_ms == 0 ? kSessionMsMax : session.renewed_ms;
  return std::min(expires_ms, session.token ? kNoEndMs : session.began_ms + longest_ms);
}

std::optional<UserRow> user_who_may(const Result<std::optional<UserRow>>& row) {
  if (!row || !*row || (*row)->locked || (*row)->left) return std::nullopt;
  return **row;
}

// After many revocations, all tickets of a user end instead of one. Their other access keys go on:
// gateways fetch new tickets for them.
Result<void> end_all_tickets(PendingRows& rows, const std::string& name, UserRow& user, By by,
                             uint64_t ended) {
  DFS_VALUE(const std::vector<Mark> sessions, sessions_of(rows, name));
  DFS_CHECK(end_all(rows, name, user, by));
  user.sessions = 0;
  for (const Mark& mark : sessions) {
    if (mark.number == ended) erase_session(rows, ended, mark.row);
    if (mark.row.access_key.empty() || mark.number == ended) continue;
    ++user.sessions;
    DFS_CHECK(grant(rows, user, mark.number, mark.row, mark.row.issued_ms));
  }
  rows.put(keys::user(name), user);
  return {};
}

// Tokens, keys and links of other users for a path in the home would open the next home there.
Result<void> end_sessions_in_home(PendingRows& rows, const EditUser& command) {
  const std::string prefix(1, keys::kSession);
  const std::string home = "/home/" + command.user + "/";
  std::vector<uint64_t> numbers;
  DFS_CHECK(rows.scan(prefix, after_prefix(prefix), [&](auto key, auto value) {
    const auto session = decode<SessionRow>(value);
    if (session && session->user != command.user && (session->below + "/").starts_with(home)) {
      numbers.push_back(read_u64(key, prefix.size()));
    }
    return true;
  }));
  for (const uint64_t number : numbers) {
    const Result<LogOutReply> ended = finish_sessions(rows, {number, true, command.origin});
    if (!ended && ended.code() != Code::not_found) return ended.error();
  }
  return {};
}

Result<void> check_is_log_in(PendingRows& rows, uint64_t session, const std::string& else_what) {
  DFS_VALUE(const auto row, rows.get<SessionRow>(keys::session(session)));
  if (!row) return no_session();
  if (!row->token) return {};
  return Error{
      Code::denied, "a service token " + else_what + "; log in", {{"reason", reason::kToken}}};
}

}  // namespace

Ticket session_ticket(const UsersRow& all, const UserRow& user, uint64_t number,
                      const SessionRow& session, int64_t issued_ms) {
  Ticket ticket;
  ticket.cluster = all.cluster;
  ticket.key = all.key;
  ticket.user = session.user;
  ticket.uid = user.uid;
  ticket.gid = user.gid;
  ticket.groups = user.groups;
  ticket.role = user.role;
  ticket.issued_ms = issued_ms;
  ticket.expires_ms = std::max(session.expires_ms, issued_ms);
  ticket.session = number;
  ticket.below = session.below;
  ticket.read_only = session.read_only;
  ticket.others = session.others;
  if (session.others != ForOthers::none) {
    ticket.role = Role::user;
    ticket.uid = ticket.gid = kNobodyUid;
    ticket.groups.clear();
    if (ticket.below.empty()) ticket.below = "/";
  }
  ticket.must_change = user.must_change && !session.token;
  return ticket;
}

int64_t time_of(const PendingRows& rows, int64_t now_ms) {
  return now_ms == 0 ? rows.time_ms() : std::min(now_ms, rows.time_ms());
}

void erase_session(PendingRows& rows, uint64_t number, const SessionRow& session) {
  rows.erase(keys::session(number));
  rows.erase(keys::session_of(session.user, number));
  rows.erase(keys::expiry(session.expires_ms, number));
  if (!session.access_key.empty()) rows.erase(keys::access_key(session.access_key));
}

Result<Granted> begin(PendingRows& rows, const std::string& name, UserRow& user,
                      const SessionStart& start, SessionRow session) {
  if (user.sessions >= kSessionsOfUserMax) {
    return Error{Code::no_space, name + " has " + std::to_string(user.sessions) +
                                     " sessions; end them with: dfsctl logout --everywhere"};
  }
  auto taken = rows.get<SessionRow>(keys::session(start.session));
  if (!taken) return taken.error();
  if (*taken || start.session == 0) return Error{Code::unavailable, "ask again", {}, 1};
  ++user.sessions;
  rows.put(keys::user(name), user);
  const int64_t now_ms = time_of(rows, start.now_ms);
  session.user = name;
  session.began_ms = now_ms;
  session.expires_ms = end_of(session, now_ms + start.lasts_ms);
  return grant(rows, user, start.session, std::move(session), now_ms);
}

Result<void> end_all(PendingRows& rows, const std::string& name, UserRow& user, By by) {
  auto sessions = sessions_of(rows, name);
  if (!sessions) return sessions.error();
  // The key of a gateway serves all users, so it outlives a log-out and a new password.
  const size_t kept = std::erase_if(
      *sessions, [&](const Mark& mark) { return mark.row.gateway && by == By::user; });
  if (sessions->empty()) return {};
  for (const Mark& mark : *sessions) erase_session(rows, mark.number, mark.row);
  user.sessions = static_cast<uint32_t>(kept);
  rows.put(keys::user(name), user);
  auto before = ended_of(rows, name);
  if (!before) return before.error();
  auto all = rows.require<UsersRow>(keys::users());
  if (!all) return all.error();
  // One by one they end whatever time it is. Together they end by the time at which they began, and
  // what the user begins next is later than that, be it that a clock was fast.
  const size_t many = sessions->size();
  if (before->keys.size() + many <= kRevocationsOfUser &&
      all->revocations + many <= kRevocationsMany) {
    for (const Mark& mark : *sessions) {
      DFS_CHECK(revoke(rows, name, mark.number, tickets_of(rows, mark.row), by));
    }
    return {};
  }
  RevocationRow revoked;
  for (const Mark& mark : *sessions) add_to(revoked, tickets_of(rows, mark.row));
  return revoke_all(rows, name, *before, revoked, by);
}

// The other timeline may have given the number to another session.
Result<RescueNoted> revoke_lost_sessions(PendingRows& rows, const RevokeLostSessions& command) {
  for (const LostSession& lost : command.sessions) {
    DFS_VALUE(const auto own, rows.get<SessionRow>(keys::session(lost.session)));
    if (own && own->user == lost.user && own->began_ms == lost.began_ms) continue;
    RevocationRow revoked{std::max(rows.time_ms(), lost.issued_ms),
                          end_of_tickets(rows, lost.expires_ms)};
    const std::string key = keys::revocation(lost.user, lost.session);
    DFS_VALUE(const auto former, rows.get<RevocationRow>(key));
    if (former) {
      add_to(revoked, *former);
      DFS_VALUE(UsersRow all, rows.require<UsersRow>(keys::users()));
      --all.revocations;
      rows.put(keys::users(), all);
    }
    DFS_CHECK(revoke(rows, lost.user, lost.session, revoked, By::admin));
  }
  return RescueNoted();
}

Result<void> end_log_ins(PendingRows& rows, const std::string& name, UserRow& user, By by) {
  DFS_VALUE(std::vector<Mark> sessions, sessions_of(rows, name));
  std::erase_if(sessions, [](const Mark& mark) { return mark.row.token; });
  if (sessions.empty()) return {};
  DFS_VALUE(const Ended before, ended_of(rows, name));
  if (before.keys.size() + sessions.size() > kRevocationsOfUser) {
    return end_all_tickets(rows, name, user, by, 0);
  }
  for (const Mark& mark : sessions) {
    erase_session(rows, mark.number, mark.row);
    --user.sessions;
    DFS_CHECK(revoke(rows, name, mark.number, tickets_of(rows, mark.row), by));
  }
  rows.put(keys::user(name), user);
  return {};
}

// A ticket has the name, and the next user of that name must not share it. So all tickets end.
// Gateways fetch new ones for keys and links.
Result<void> rename_sessions(PendingRows& rows, const EditUser& command, UserRow& user) {
  if (command.moves_home) DFS_CHECK(end_sessions_in_home(rows, command));
  DFS_VALUE(std::vector<Mark> sessions, sessions_of(rows, command.user));
  if (sessions.empty()) return {};
  DFS_VALUE(const Ended before, ended_of(rows, command.user));
  const std::string home = "/home/" + command.user;
  RevocationRow revoked;
  user.sessions = 0;
  for (Mark& mark : sessions) {
    SessionRow& session = mark.row;
    add_to(revoked, tickets_of(rows, session));
    erase_session(rows, mark.number, session);
    session.user = command.new_name;
    if (command.moves_home && (session.below + "/").starts_with(home + "/")) {
      session.below = "/home/" + command.new_name + session.below.substr(home.size());
    }
    if (session.access_key.empty() || session.below.size() > kTicketPathBytesMax) continue;
    ++user.sessions;
    DFS_CHECK(grant(rows, user, mark.number, session, session.issued_ms));
  }
  return revoke_all(rows, command.user, before, revoked, By::admin);
}

Result<Granted> begin_session(PendingRows& rows, const BeginSession& command) {
  const auto row = rows.get<UserRow>(keys::user(command.user));
  if (!row) return row.error();
  auto user = user_who_may(row);
  if (!user || user->password_index != command.password_index) return wrong_password();
  DFS_CHECK(spend_code(rows, *user, command.code));
  user->login_ms = time_of(rows, command.now_ms);
  user->failures = 0;
  SessionRow session;
  session.source = command.source;
  const SessionStart start{command.session, command.now_ms, command.lasts_ms};
  auto granted = begin(rows, command.user, *user, start, std::move(session));
  if (granted) rows.note("login", told(command.user, Origin{command.user, command.source}));
  return granted;
}

Result<Granted> extend_session(PendingRows& rows, const ExtendSession& command) {
  auto session = rows.get<SessionRow>(keys::session(command.session));
  if (!session) return session.error();
  const int64_t now_ms = time_of(rows, command.now_ms);
  if (!*session) return no_session();
  if (!(*session)->token && (*session)->began_ms + kSessionMsMax <= now_ms) {
    return Error{
        Code::login_needed,
        "the log-in was 30 days ago, and goes on no longer; log in again with: dfsctl login",
        {{"reason", reason::kExpired}}};
  }
  if ((*session)->expires_ms <= now_ms) return no_session();
  if ((*session)->token) {
    return Error{Code::denied,
                 "a service token ends when it was said that it would; make another with: dfsctl "
                 "token create",
                 {{"reason", reason::kToken}}};
  }
  const auto row = rows.get<UserRow>(keys::user((*session)->user));
  if (!row) return row.error();
  const auto user = user_who_may(row);
  if (!user) return no_session();
  SessionRow next = **session;
  rows.erase(keys::expiry(next.expires_ms, command.session));
  if (next.issued_ms == 0) next.issued_ms = rows.time_ms();
  // Never less: those that were given out by a clock that was fast end with the session too.
  next.expires_ms = std::max(next.expires_ms, end_of(next, now_ms + command.lasts_ms));
  return grant(rows, *user, command.session, std::move(next), now_ms);
}

Result<LogOutReply> finish_sessions(PendingRows& rows, const FinishSessions& command) {
  std::string name = command.origin.user;
  std::optional<SessionRow> one;
  if (command.session != 0) {
    auto session = rows.get<SessionRow>(keys::session(command.session));
    if (!session) return session.error();
    one = std::move(*session);
    if (!one || (one->user != name && !command.admin)) {
      return Error{Code::not_found,
                   "there is no session " + std::to_string(command.session) + " (any more)"};
    }
    name = one->user;
  }
  auto user = rows.require<UserRow>(keys::user(name));
  if (!user) return user.error();
  auto all = rows.require<UsersRow>(keys::users());
  if (!all) return all.error();
  auto before = ended_of(rows, name);
  if (!before) return before.error();
  const By by = command.admin && name != command.origin.user ? By::admin : By::user;
  if (one && all->revocations < kRevocationsMany && before->keys.size() < kRevocationsOfUser) {
    erase_session(rows, command.session, *one);
    --user->sessions;
    rows.put(keys::user(name), *user);
    DFS_CHECK(revoke(rows, name, command.session, tickets_of(rows, *one), by));
  } else {
    DFS_CHECK(one ? end_all_tickets(rows, name, *user, by, command.session)
                  : end_all(rows, name, *user, by));
    one.reset();
  }
  auto fields = told(name, command.origin);
  fields["session"] = one ? std::to_string(command.session) : "all";
  rows.note("session-ended", std::move(fields));
  return LogOutReply{rows.receipt()};
}

Result<Granted> replace_password(PendingRows& rows, const ReplacePassword& command) {
  const auto row = rows.get<UserRow>(keys::user(command.user));
  if (!row) return row.error();
  auto user = user_who_may(row);
  if (!user || user->password_index != command.password_index) return wrong_password();
  if (!command.is_first) DFS_CHECK(spend_code(rows, *user, command.code));
  user->password = command.password;
  user->password_index = rows.index();
  user->must_change = false;
  user->failures = 0;
  DFS_CHECK(end_all(rows, command.user, *user, By::user));
  rows.note("password-changed", told(command.user, Origin{command.user, command.source}));
  SessionRow session;
  session.source = command.source;
  const SessionStart start{command.session, command.now_ms, command.lasts_ms};
  return begin(rows, command.user, *user, start, std::move(session));
}

Result<Granted> issue_token(PendingRows& rows, const IssueToken& command) {
  DFS_CHECK(check_is_log_in(rows, command.by_session, "makes no others"));
  const auto row = rows.get<UserRow>(keys::user(command.user));
  if (!row) return row.error();
  auto user = user_who_may(row);
  if (!user) {
    return Error{Code::not_found, "there is no user " + command.user + ", or it is locked"};
  }
  SessionRow session;
  session.token = true;
  session.label = command.label;
  session.source = command.origin.source;
  session.below = command.below;
  session.read_only = command.read_only;
  session.others = command.others;
  const SessionStart start{command.session, command.now_ms, command.lasts_ms};
  auto granted = begin(rows, command.user, *user, start, std::move(session));
  if (!granted) return granted;
  auto fields = told(command.user, command.origin);
  fields["session"] = std::to_string(command.session);
  fields["label"] = command.label;
  fields["below"] = command.below;
  fields["right"] = command.read_only ? "read" : "all";
  if (command.others != ForOthers::none) {
    fields["for_others"] = command.others == ForOthers::all ? "all" : "not root";
  }
  rows.note("token-made", std::move(fields));
  return granted;
}

Result<AccessKeyReply> issue_access_key(PendingRows& rows, const IssueAccessKey& command) {
  DFS_CHECK(issue_token(rows, command.token));
  DFS_VALUE(const auto taken, rows.get<AccessKeyRow>(keys::access_key(command.access_key)));
  if (taken) return Error{Code::exists, "the access key " + command.access_key + " exists already"};
  const uint64_t number = command.token.session;
  DFS_VALUE(SessionRow session, rows.require<SessionRow>(keys::session(number)));
  session.access_key = command.access_key;
  session.secret = command.secret;
  session.gateway = command.gateway;
  session.policy = command.policy;
  put_session(rows, number, session);
  return AccessKeyReply{session.user, number, session.expires_ms, rows.receipt()};
}

// Gateways remember the ticket of a key with its policy. The end of the session voids that ticket.
Result<AccessKeyReply> replace_key_policy(PendingRows& rows, const ReplaceKeyPolicy& command) {
  DFS_CHECK(check_is_log_in(rows, command.by_session, "changes no policy"));
  const Error unknown{Code::not_found,
                      "you have no access key " + command.access_key + "; see: dfsctl token list"};
  DFS_VALUE(const auto key, rows.get<AccessKeyRow>(keys::access_key(command.access_key)));
  if (!key) return unknown;
  DFS_VALUE(SessionRow session, rows.require<SessionRow>(keys::session(key->session)));
  const bool is_of_other = session.user != command.origin.user && !command.admin;
  if (is_of_other || session.gateway || !session.share.empty()) return unknown;
  if (session.policy == command.policy) {
    return AccessKeyReply{session.user, key->session, session.expires_ms, rows.receipt()};
  }
  DFS_VALUE(const auto taken, rows.get<SessionRow>(keys::session(command.session)));
  if (taken || command.session == 0) return Error{Code::unavailable, "ask again", {}, 1};
  DFS_CHECK(finish_sessions(rows, {key->session, command.admin, command.origin}));
  DFS_VALUE(UserRow user, rows.require<UserRow>(keys::user(session.user)));
  ++user.sessions;
  rows.put(keys::user(session.user), user);
  session.policy = command.policy;
  DFS_CHECK(grant(rows, user, command.session, session, session.issued_ms));
  auto fields = told(session.user, command.origin);
  fields["session"] = std::to_string(command.session);
  fields["label"] = session.label;
  fields["policy"] = command.policy.empty() ? "removed" : "set";
  rows.note("token-made", std::move(fields));
  return AccessKeyReply{session.user, command.session, session.expires_ms, rows.receipt()};
}

}  // namespace dfs::lock
