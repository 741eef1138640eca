#include "actors/accounts/factor_desk.h"

#include "actors/accounts/passwords/one_time_codes.h"
#include "messages/crypto/hashes.h"
#include "messages/feature_levels.h"
#include "messages/key_wrap.h"
#include "messages/reasons.h"

namespace dfs::lock {

bool FactorDesk::receive(const Envelope& envelope) {
  return serve_if_among<ManageFactor>(service_, *this, envelope);
}

void FactorDesk::on(const Envelope& envelope, const ManageFactor& request) {
  if (request.action == FactorAction::show) return show(envelope, request);
  if (replica_.level() < kFencingLevel) {
    return service_.refuse(
        envelope, {Code::unsupported, "some heads know no second factor; upgrade all heads first"});
  }
  if (!request.takes_password()) return propose(envelope, command_of_admin(envelope, request), {});
  scope_.spawn(serve_owner(origin_of(envelope), request));
}

void FactorDesk::show(const Envelope& envelope, const ManageFactor& request) {
  const Result<Ticket> asker = tickets_.asker_of(envelope);
  if (!asker) return service_.refuse(envelope, asker.error());
  service_.read(envelope, request, [name = asker->user](Rows& rows, const ManageFactor&) {
    return factor_state(rows, name);
  });
}

Result<KeepFactor> FactorDesk::command_of_admin(const Envelope& envelope,
                                                const ManageFactor& request) {
  DFS_VALUE(const Ticket admin, tickets_.admin_of(envelope));
  const bool resets = request.action == FactorAction::reset;
  KeepFactor command{.action = request.action, .by = admin.user};
  command.log_in.user = resets ? normal_user(request.user) : admin.user;
  command.log_in.source = source_of(envelope.header);
  if (!resets || command.log_in.user != admin.user) return command;
  return Error{
      Code::denied,
      "your own second factor ends only with a code; run: dfsctl factor remove " + admin.user,
      {{"reason", reason::kRole}}};
}

Task<void> FactorDesk::serve_owner(Envelope origin, ManageFactor request) {
  request.user = normal_user(request.user);
  const Result<LogIndex> password =
      DFS_AWAIT(passwords_.check_stranger(request.user, request.password.bytes, origin));
  if (!password) co_return service_.refuse(origin, password.error());
  if (request.action == FactorAction::begin) {
    co_return service_.answer_with(origin, offer(request.user));
  }
  if (request.action != FactorAction::confirm) request.secret.clear();
  propose(origin, command_of_owner(origin, request, *password), request.secret);
}

Result<FactorState> FactorDesk::offer(const std::string& name) {
  Rows rows(table_);
  DFS_VALUE(FactorState state, factor_state(rows, name));
  if (state.on) return has_factor_already();
  DFS_VALUE(const UsersRow all, rows.require<UsersRow>(keys::users()));
  state.secret = new_factor_secret(settings_.random_bytes);
  state.uri = factor_uri(all.cluster, name, state.secret);
  DFS_VALUE(state.picture, qr_picture(state.uri));
  return state;
}

Result<KeepFactor> FactorDesk::command_of_owner(const Envelope& origin, const ManageFactor& request,
                                                LogIndex password) {
  KeepFactor command{.action = request.action, .by = request.user};
  command.log_in = {request.user,
                    password,
                    granter_.fresh_session(),
                    settings_.ticket_ms(),
                    source_of(origin.header),
                    replica_.time_ms()};
  if (request.action == FactorAction::confirm) {
    DFS_CHECK(add_secret(request, command));
  } else {
    DFS_VALUE(command.log_in.code, passwords_.check_code(request.user, request.code, origin));
  }
  return command;
}

Result<void> FactorDesk::add_secret(const ManageFactor& request, KeepFactor& command) {
  Rows rows(table_);
  DFS_VALUE(const auto user, rows.get<UserRow>(keys::user(request.user)));
  if (!user) return wrong_password();
  DFS_VALUE(const FactorRow present, factor_of(rows, user->uid));
  const std::string purpose = factor_purpose(user->uid);
  if (present.is_on()) {
    // Only a repetition may reach the log, which remembers tickets by the number of the request.
    const auto known = unwrap(key_of_keys(settings_.key_of_keys), purpose, present.secret.bytes);
    if (!known || !same_secret(*known, request.secret)) return has_factor_already();
  }
  const uint64_t step = step_of_code(request.secret, request.code, replica_.time_ms());
  if (step == 0) return wrong_code();
  command.log_in.code.push_back({.step = step});
  command.secret.bytes =
      wrap(key_of_keys(settings_.key_of_keys), purpose, request.secret, settings_.random_bytes);
  return {};
}

void FactorDesk::propose(const Envelope& envelope, const Result<KeepFactor>& command,
                         std::string secret) {
  if (!command) return service_.refuse(envelope, command.error());
  const auto answer = [this, name = command->log_in.user, secret = std::move(secret)](
                          const Envelope& origin, const Result<Outcome>& outcome) {
    if (!outcome || outcome->type == Type::Error) return service_.answer(origin, outcome);
    service_.answer_with(origin, state_after(*outcome, name, secret));
  };
  service_.propose_for(envelope, KeepFactor::kType, encode(*command), answer);
}

Result<FactorState> FactorDesk::state_after(const Outcome& outcome, const std::string& name,
                                            const std::string& secret) {
  Rows rows(table_);
  DFS_VALUE(FactorState state, factor_state(rows, name));
  if (secret.empty()) return state;
  DFS_VALUE(state.log_in, granter_.ticket_of(outcome, name));
  state.recovery = recovery_codes(secret);
  return state;
}

}  // namespace dfs::lock
