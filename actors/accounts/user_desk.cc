// What is asked about users. Passwords are hashed on the pool before anything goes into the log.
#include "actors/accounts/machine/operations.h"
#include "actors/accounts/outside/name_forms.h"
#include "actors/lock/lock_state.h"
#include "messages/doors/relayed.h"

namespace dfs {

Task<Result<PasswordHash>> Lock::State::hash_of(std::string password) {
  return passwords.hash(std::move(password), settings.random_bytes(kSaltBytes),
                        settings.password_cost);
}

// A head of an earlier version cannot sign a ticket for an e-mail address.
Result<void> Lock::State::check_new_name(const std::string& name) const {
  if (!is_mail_address(name) || replica.level() >= lock::kTeamsLevel) return {};
  return {Code::unsupported,
          "some heads run an earlier version, which takes no e-mail address as a name; upgrade all "
          "heads first"};
}

Result<void> Lock::State::check_people_level() const {
  if (replica.level() >= lock::kPeopleLevel) return {};
  return {Code::unsupported,
          "some heads run an earlier version, which cannot do that; upgrade all heads first"};
}

void Lock::State::on(const Envelope& envelope, const AddUser& request) {
  const auto admin = admin_of(envelope);
  if (!admin) return refuse(envelope, admin.error());
  if (auto fit = check_new_name(request.user); !fit) return refuse(envelope, fit.error());
  scope.spawn(add_user(origin_of(envelope), request, admin->user));
}

Task<void> Lock::State::add_user(Envelope origin, AddUser request, std::string by) {
  lock::CreateUser command;
  if (request.source.empty()) {
    Result<PasswordHash> hash = DFS_AWAIT(hash_of(request.password.bytes));
    if (!hash) co_return refuse(origin, hash.error());
    command.user = normal_user(request.user);
    command.password = std::move(*hash);
  } else {
    if (auto fit = check_people_level(); !fit) co_return refuse(origin, fit.error());
    Result<std::string> subject = settings.outside.subject_of(request.source, request.id);
    if (!subject) co_return refuse(origin, subject.error());
    command.user = lock::normal_outside_name(request.user);
    if (const char* why = bad_any_user(command.user))
      co_return refuse(origin, {Code::invalid, why});
    command.source = request.source;
    command.subject = std::move(*subject);
    command.far_numbers = settings.outside.far_numbers;
  }
  command.role = request.role;
  command.must_change = request.must_change;
  command.uid = request.uid;
  command.origin = {std::move(by), source_of(origin.header)};
  propose_for(origin, command.kType, encode(command),
              [this](const Envelope& asker, const Result<Outcome>& o) { answer(asker, o); });
}

void Lock::State::on(const Envelope& envelope, const ChangeUser& request) {
  const auto admin = admin_of(envelope);
  if (!admin) return refuse(envelope, admin.error());
  scope.spawn(change_user(origin_of(envelope), request, admin->user));
}

Task<void> Lock::State::change_user(Envelope origin, ChangeUser request, std::string by) {
  lock::EditUser command;
  if (!request.new_name.empty() || !request.source.empty()) {
    if (auto fit = check_people_level(); !fit) co_return refuse(origin, fit.error());
    Result<std::string> subject = settings.outside.subject_of(request.source, request.id);
    if (!subject) co_return refuse(origin, subject.error());
    command.new_name = normal_user(request.new_name);
    command.moves_home = request.moves_home;
    command.source = request.source;
    command.subject = std::move(*subject);
  }
  if (!request.password.bytes.empty()) {
    Result<PasswordHash> hash = DFS_AWAIT(hash_of(request.password.bytes));
    if (!hash) {
      refuse(origin, hash.error());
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
  propose_for(origin, command.kType, encode(command),
              [this](const Envelope& asker, const Result<Outcome>& o) { answer(asker, o); });
}

void Lock::State::on(const Envelope& envelope, const RemoveUser& request) {
  const auto admin = admin_of(envelope);
  if (!admin) return refuse(envelope, admin.error());
  const lock::DeleteUser command{normal_user(request.user),
                                 {admin->user, source_of(envelope.header)}};
  propose_for(envelope, command.kType, encode(command),
              [this](const Envelope& asker, const Result<Outcome>& o) { answer(asker, o); });
}

void Lock::State::on(const Envelope& envelope, const SetSignUp& request) {
  const auto admin = admin_of(envelope);
  if (!admin) return refuse(envelope, admin.error());
  const lock::OpenSignUp command{request.open, {admin->user, source_of(envelope.header)}};
  propose_for(envelope, command.kType, encode(command),
              [this](const Envelope& asker, const Result<Outcome>& o) { answer(asker, o); });
}

void Lock::State::on(const Envelope& envelope, const ListUsers& request) {
  const auto asker = asker_of(envelope);
  if (!asker) return refuse(envelope, asker.error());
  read(envelope, request, [asker = *asker](Rows& rows, const ListUsers& asked) {
    return lock::list_users(rows, asked, asker);
  });
}

void Lock::State::on(const Envelope& envelope, const GetUserNames& request) {
  if (const auto asker = asker_of(envelope); !asker) return refuse(envelope, asker.error());
  read(envelope, request,
       [](Rows& rows, const GetUserNames& asked) { return lock::user_names(rows, asked); });
}

void Lock::State::on(const Envelope& envelope, const GetFormerUids& request) {
  auto asker = asker_of(envelope);
  if (asker && asker->user != request.user) asker = admin_of(envelope);
  if (!asker) return refuse(envelope, asker.error());
  read(envelope, request,
       [](Rows& rows, const GetFormerUids& asked) { return lock::former_uids(rows, asked.user); });
}

void Lock::State::on(const Envelope& envelope, const GetSignUp& request) {
  read(envelope, request, [this](Rows& rows, const GetSignUp&) -> Result<SignUpState> {
    DFS_VALUE(const auto all, rows.require<lock::UsersRow>(lock::keys::users()));
    return SignUpState{all.sign_up,
                       settings.outside.provider ? settings.outside.provider_name : ""};
  });
}

// Hashing takes time that strangers must not have for nothing: a source that signs up again and
// again waits like one that fails to log in.
void Lock::State::on(const Envelope& envelope, const SignUp& request) {
  if (auto fit = check_new_name(request.user); !fit) return refuse(envelope, fit.error());
  const std::string source = source_of(envelope.header);
  const lock::RelayedLogIn who{source, relayed_client(envelope.header.from), {}};
  if (who.client.empty()) {
    const Duration wait = reign.sources.wait(source, bus.now());
    if (wait > Duration::zero()) return refuse(envelope, must_wait(wait));
    reign.sources.attempt(source, bus.now());
  } else {
    const Duration wait = reign.relayed.wait(who, bus.now());
    if (wait > Duration::zero()) return refuse(envelope, relayed_must_wait(wait));
    reign.relayed.attempt(who, bus.now());
  }
  scope.spawn(sign_up(origin_of(envelope), request));
}

Task<void> Lock::State::sign_up(Envelope origin, SignUp request) {
  Result<PasswordHash> hash = DFS_AWAIT(hash_of(request.password.bytes));
  if (!hash) {
    refuse(origin, hash.error());
    co_return;
  }
  lock::EnrollUser command;
  command.user = normal_user(request.user);
  command.password = std::move(*hash);
  command.session = fresh_session();
  command.lasts_ms = ticket_ms();
  command.now_ms = replica.time_ms();
  command.origin = {command.user, source_of(origin.header)};
  propose_grant(origin, command.user, command.kType, encode(command));
}

}  // namespace dfs
