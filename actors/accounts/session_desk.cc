#include "actors/accounts/session_desk.h"

#include "actors/accounts/machine/operations.h"
#include "actors/accounts/passwords/password_forms.h"
#include "messages/reasons.h"

namespace dfs::lock {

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
  const auto user = Rows(table).get<UserRow>(keys::user(name));
  return user && *user && (*user)->role == Role::admin;
}

}  // namespace

bool SessionDesk::receive(const Envelope& envelope) {
  return serve_if_among<LogIn, RenewTicket, LogOut, EndSession, ListSessions, ChangePassword,
                        AddServiceToken>(service_, *this, envelope);
}

void SessionDesk::on(const Envelope& envelope, const LogIn& request) {
  scope_.spawn(log_in(origin_of(envelope), request));
}

Task<void> SessionDesk::log_in(Envelope origin, LogIn request) {
  request.user = normal_user(request.user);
  if (outside_.asks_directory(request.user)) {
    DFS_AWAIT(outside_.log_in_by_directory(std::move(origin), std::move(request)));
    co_return;
  }
  const Result<LogIndex> password =
      DFS_AWAIT(passwords_.check_stranger(request.user, std::move(request.password.bytes), origin));
  if (!password) {
    service_.refuse(origin, password.error());
    co_return;
  }
  const Result<CodeProofs> code = passwords_.check_code(request.user, request.code, origin);
  if (!code) co_return service_.refuse(origin, code.error());
  BeginSession command;
  command.code = *code;
  command.user = request.user;
  command.password_index = *password;
  command.session = granter_.fresh_session();
  command.lasts_ms = settings_.ticket_ms();
  command.now_ms = replica_.time_ms();
  command.source = source_of(origin.header);
  granter_.propose_grant(origin, command.user, command.kType, encode(command));
}

void SessionDesk::on(const Envelope& envelope, const RenewTicket&) {
  const auto asker = tickets_.asker_of(envelope, true);
  if (!asker) return service_.refuse(envelope, asker.error());
  const ExtendSession command{asker->session, settings_.ticket_ms(), replica_.time_ms()};
  granter_.propose_grant(envelope, asker->user, command.kType, encode(command));
}

void SessionDesk::on(const Envelope& envelope, const LogOut& request) {
  const auto asker = tickets_.asker_of(envelope, true);
  if (!asker) return service_.refuse(envelope, asker.error());
  if (request.everywhere && is_narrow(*asker)) {
    return service_.refuse(envelope, must_log_in_for("end the sessions of the user"));
  }
  FinishSessions command;
  command.session = request.everywhere ? 0 : asker->session;
  command.origin = {asker->user, source_of(envelope.header)};
  service_.propose_for(
      envelope, command.kType, encode(command),
      [this](const Envelope& origin, const Result<Outcome>& o) { service_.answer(origin, o); });
}

void SessionDesk::on(const Envelope& envelope, const EndSession& request) {
  const auto asker = tickets_.asker_of(envelope);
  if (!asker) return service_.refuse(envelope, asker.error());
  if (is_narrow(*asker) && request.session != asker->session) {
    return service_.refuse(envelope, must_log_in_for("end other sessions"));
  }
  FinishSessions command;
  command.session = request.session;
  command.admin = asker->role == Role::admin;
  command.origin = {asker->user, source_of(envelope.header)};
  service_.propose_for(
      envelope, command.kType, encode(command),
      [this](const Envelope& origin, const Result<Outcome>& o) { service_.answer(origin, o); });
}

void SessionDesk::on(const Envelope& envelope, const ListSessions& request) {
  const auto asker = tickets_.asker_of(envelope);
  if (!asker) return service_.refuse(envelope, asker.error());
  service_.read(envelope, request, [asker = *asker](Rows& rows, const ListSessions& asked) {
    return list_sessions(rows, asked, asker);
  });
}

void SessionDesk::on(const Envelope& envelope, const ChangePassword& request) {
  const auto asker = tickets_.asker_of(envelope, true);
  if (!asker) return service_.refuse(envelope, asker.error());
  if (is_narrow(*asker)) return service_.refuse(envelope, must_log_in_for("change the password"));
  const auto row = Rows(table_).get<UserRow>(keys::user(asker->user));
  if (row && *row && !(*row)->source.empty()) {
    return service_.refuse(envelope, Error{Code::invalid, "you log in by " + (*row)->source +
                                                              "; change your password there"});
  }
  if (normal_password(request.old_password.bytes) == normal_password(request.new_password.bytes)) {
    return service_.refuse(envelope, Error{Code::invalid, "the new password is the old one"});
  }
  scope_.spawn(change_password(origin_of(envelope), request, *asker));
}

Task<void> SessionDesk::change_password(Envelope origin, ChangePassword request, Ticket asker) {
  const Result<LogIndex> password = DFS_AWAIT(
      passwords_.check_password(asker.user, std::move(request.old_password.bytes), origin));
  if (!password) {
    service_.refuse(origin, password.error());
    co_return;
  }
  Result<CodeProofs> code = CodeProofs();
  if (!asker.must_change) code = passwords_.check_code(asker.user, request.code, origin);
  if (!code) co_return service_.refuse(origin, code.error());
  Result<PasswordHash> hash = DFS_AWAIT(passwords_.hash_of(std::move(request.new_password.bytes)));
  if (!hash) {
    service_.refuse(origin, hash.error());
    co_return;
  }
  Rows rows(table_);
  Result<std::vector<SessionView>> ended = tokens_of(rows, asker.user, By::user);
  if (!ended) {
    service_.refuse(origin, ended.error());
    co_return;
  }
  ReplacePassword command;
  command.code = *code;
  command.is_first = asker.must_change;
  command.user = asker.user;
  command.password_index = *password;
  command.password = std::move(*hash);
  command.session = granter_.fresh_session();
  command.lasts_ms = settings_.ticket_ms();
  command.now_ms = replica_.time_ms();
  command.source = source_of(origin.header);
  granter_.propose_grant(origin, command.user, command.kType, encode(command), std::move(*ended));
}

// The cluster must remember for ever that such a token was removed.
Result<void> SessionDesk::check_may_make_endless(Role role) const {
  if (role == Role::admin) return check_people_level();
  return Error{Code::denied,
               "only administrators make a token without an end; let it last up to a year",
               {{"reason", reason::kRole}}};
}

void SessionDesk::on(const Envelope& envelope, const AddServiceToken& request) {
  const auto asker = tickets_.asker_of(envelope);
  if (!asker) return service_.refuse(envelope, asker.error());
  if (!request.user.empty() && normal_user(request.user) != asker->user &&
      asker->role != Role::admin) {
    audit_.deny(envelope, asker->user, "a token for somebody else");
    return service_.refuse(envelope, Error{Code::denied,
                                           "only administrators make service tokens for others",
                                           {{"reason", reason::kRole}}});
  }
  const std::string owner = request.user.empty() ? asker->user : normal_user(request.user);
  if (request.others != ForOthers::none &&
      (asker->role != Role::admin || !is_administrator(table_, owner))) {
    audit_.deny(envelope, asker->user, "a token for a mount");
    return service_.refuse(envelope,
                           Error{Code::denied,
                                 "only administrators make a token that acts for the users of a "
                                 "machine, and only in the name of an administrator",
                                 {{"reason", reason::kRole}}});
  }
  if (request.lasts_ms == kNoEndMs) {
    const Result<void> allowed = check_may_make_endless(asker->role);
    if (!allowed) return service_.refuse(envelope, allowed.error());
  }
  IssueToken command;
  command.others = request.others;
  command.user = owner;
  command.label = request.label;
  command.below = request.below;
  command.read_only = request.read_only;
  command.session = granter_.fresh_session();
  command.lasts_ms = request.lasts_ms;
  command.now_ms = replica_.time_ms();
  command.by_session = asker->session;
  command.origin = {asker->user, source_of(envelope.header)};
  follower_.when_confirmed(envelope, command, [this, command](const Envelope& confirmed) {
    granter_.propose_grant(confirmed, command.user, command.kType, encode(command));
  });
}

}  // namespace dfs::lock
