#include "actors/accounts/user_desk.h"

#include "actors/accounts/machine/operations.h"
#include "actors/accounts/outside/name_forms.h"
#include "messages/doors/relayed.h"

namespace dfs::lock {

bool UserDesk::receive(const Envelope& envelope) {
  return serve_if_among<AddUser, ChangeUser, RemoveUser, SetSignUp, ListUsers, GetUserNames,
                        GetFormerUids, GetSignUp, SignUp>(service_, *this, envelope);
}

// A head of an earlier version cannot sign a ticket for an e-mail address.
Result<void> UserDesk::check_new_name(const std::string& name) const {
  if (!is_mail_address(name) || replica_.level() >= kTeamsLevel) return {};
  return {Code::unsupported,
          "some heads run an earlier version, which takes no e-mail address as a name; upgrade all "
          "heads first"};
}

void UserDesk::on(const Envelope& envelope, const AddUser& request) {
  const auto admin = tickets_.admin_of(envelope);
  if (!admin) return service_.refuse(envelope, admin.error());
  if (auto fit = check_new_name(request.user); !fit) return service_.refuse(envelope, fit.error());
  scope_.spawn(add_user(origin_of(envelope), request, admin->user));
}

Task<void> UserDesk::add_user(Envelope origin, AddUser request, std::string by) {
  CreateUser command;
  if (request.source.empty()) {
    Result<PasswordHash> hash = DFS_AWAIT(passwords_.hash_of(request.password.bytes));
    if (!hash) co_return service_.refuse(origin, hash.error());
    command.user = normal_user(request.user);
    command.password = std::move(*hash);
  } else {
    if (auto fit = check_people_level(); !fit) co_return service_.refuse(origin, fit.error());
    Result<std::string> subject = settings_.outside.subject_of(request.source, request.id);
    if (!subject) co_return service_.refuse(origin, subject.error());
    command.user = normal_outside_name(request.user);
    if (const char* why = bad_any_user(command.user))
      co_return service_.refuse(origin, {Code::invalid, why});
    command.source = request.source;
    command.subject = std::move(*subject);
    command.far_numbers = settings_.outside.far_numbers;
  }
  command.far_numbers |= is_used_by_pods();
  command.role = request.role;
  command.must_change = request.must_change;
  command.uid = request.uid;
  command.origin = {std::move(by), source_of(origin.header)};
  service_.propose_for(
      origin, command.kType, encode(command),
      [this](const Envelope& asker, const Result<Outcome>& o) { service_.answer(asker, o); });
}

void UserDesk::on(const Envelope& envelope, const ChangeUser& request) {
  const auto admin = tickets_.admin_of(envelope);
  if (!admin) return service_.refuse(envelope, admin.error());
  scope_.spawn(change_user(origin_of(envelope), request, admin->user));
}

Task<void> UserDesk::change_user(Envelope origin, ChangeUser request, std::string by) {
  EditUser command;
  if (!request.new_name.empty() || !request.source.empty()) {
    if (auto fit = check_people_level(); !fit) co_return service_.refuse(origin, fit.error());
    Result<std::string> subject = settings_.outside.subject_of(request.source, request.id);
    if (!subject) co_return service_.refuse(origin, subject.error());
    command.new_name = normal_user(request.new_name);
    command.moves_home = request.moves_home;
    command.source = request.source;
    command.subject = std::move(*subject);
  }
  if (!request.password.bytes.empty()) {
    Result<PasswordHash> hash = DFS_AWAIT(passwords_.hash_of(request.password.bytes));
    if (!hash) {
      service_.refuse(origin, hash.error());
      co_return;
    }
    command.password = std::move(*hash);
  }
  command.user = normal_user(request.user);
  command.set_role = request.set_role;
  command.role = request.role;
  command.set_locked = request.set_locked;
  command.locked = request.locked;
  command.set_groups = request.set_groups;
  command.groups = request.groups;
  command.origin = {std::move(by), source_of(origin.header)};
  service_.propose_for(
      origin, command.kType, encode(command),
      [this](const Envelope& asker, const Result<Outcome>& o) { service_.answer(asker, o); });
}

void UserDesk::on(const Envelope& envelope, const RemoveUser& request) {
  const auto admin = tickets_.admin_of(envelope);
  if (!admin) return service_.refuse(envelope, admin.error());
  const DeleteUser command{normal_user(request.user), {admin->user, source_of(envelope.header)}};
  service_.propose_for(
      envelope, command.kType, encode(command),
      [this](const Envelope& asker, const Result<Outcome>& o) { service_.answer(asker, o); });
}

void UserDesk::on(const Envelope& envelope, const SetSignUp& request) {
  const auto admin = tickets_.admin_of(envelope);
  if (!admin) return service_.refuse(envelope, admin.error());
  const OpenSignUp command{request.open, {admin->user, source_of(envelope.header)}};
  service_.propose_for(
      envelope, command.kType, encode(command),
      [this](const Envelope& asker, const Result<Outcome>& o) { service_.answer(asker, o); });
}

void UserDesk::on(const Envelope& envelope, const ListUsers& request) {
  const auto asker = tickets_.asker_of(envelope);
  if (!asker) return service_.refuse(envelope, asker.error());
  service_.read(envelope, request, [asker = *asker](Rows& rows, const ListUsers& asked) {
    return list_users(rows, asked, asker);
  });
}

void UserDesk::on(const Envelope& envelope, const GetUserNames& request) {
  if (const auto asker = tickets_.asker_of(envelope); !asker)
    return service_.refuse(envelope, asker.error());
  service_.read(envelope, request,
                [](Rows& rows, const GetUserNames& asked) { return user_names(rows, asked); });
}

void UserDesk::on(const Envelope& envelope, const GetFormerUids& request) {
  auto asker = tickets_.asker_of(envelope);
  if (asker && asker->user != request.user) asker = tickets_.admin_of(envelope);
  if (!asker) return service_.refuse(envelope, asker.error());
  service_.read(envelope, request, [](Rows& rows, const GetFormerUids& asked) {
    return former_uids(rows, asked.user);
  });
}

void UserDesk::on(const Envelope& envelope, const GetSignUp& request) {
  service_.read(envelope, request, [this](Rows& rows, const GetSignUp&) -> Result<SignUpState> {
    DFS_VALUE(const auto all, rows.require<UsersRow>(keys::users()));
    return SignUpState{all.sign_up,
                       settings_.outside.provider ? settings_.outside.provider_name : ""};
  });
}

// Hashing takes time that strangers must not have for nothing: a source that signs up again and
// again waits like one that fails to log in.
void UserDesk::on(const Envelope& envelope, const SignUp& request) {
  if (auto fit = check_new_name(request.user); !fit) return service_.refuse(envelope, fit.error());
  const std::string source = peer_of(envelope.header);
  const RelayedLogIn who{source, relayed_client(envelope.header.from), {}};
  if (who.client.empty()) {
    const Duration wait = limits_.sources.wait(source, bus_.now());
    if (wait > Duration::zero()) return service_.refuse(envelope, must_wait(wait));
    limits_.sources.attempt(source, bus_.now());
  } else {
    const Duration wait = limits_.relayed.wait(who, bus_.now());
    if (wait > Duration::zero()) return service_.refuse(envelope, relayed_must_wait(wait));
    limits_.relayed.attempt(who, bus_.now());
  }
  scope_.spawn(sign_up(origin_of(envelope), request));
}

Task<void> UserDesk::sign_up(Envelope origin, SignUp request) {
  Result<PasswordHash> hash = DFS_AWAIT(passwords_.hash_of(request.password.bytes));
  if (!hash) {
    service_.refuse(origin, hash.error());
    co_return;
  }
  EnrollUser command;
  command.far_numbers = is_used_by_pods();
  command.user = normal_user(request.user);
  command.password = std::move(*hash);
  command.session = granter_.fresh_session();
  command.lasts_ms = settings_.ticket_ms();
  command.now_ms = replica_.time_ms();
  command.origin = {command.user, source_of(origin.header)};
  granter_.propose_grant(origin, command.user, command.kType, encode(command));
}

}  // namespace dfs::lock
