#include "actors/accounts/password_checks.h"

#include <algorithm>

#include "actors/accounts/machine/rows.h"
#include "messages/crypto/hashes.h"

namespace dfs::lock {

Task<Result<PasswordHash>> PasswordChecks::hash_of(std::string password) {
  return queue_.hash(std::move(password), settings_.random_bytes(kSaltBytes),
                     settings_.password_cost);
}

Task<Result<LogIndex>> PasswordChecks::check_password(std::string user, std::string password,
                                                      Envelope origin) {
  const std::string source = source_of(origin.header);
  // Who changes a password can guess only their own, so others at that source need not wait.
  const std::string counted = origin.header.type == Type::LogIn ? source : source + " " + user;
  const Duration wait =
      std::max(limits_.users.wait(user, bus_.now()), limits_.sources.wait(counted, bus_.now()));
  if (wait > Duration::zero()) co_return must_wait(wait);
  const Instant began = bus_.now();
  limits_.users.attempt(user, began);
  limits_.sources.attempt(counted, began);
  DFS_AWAIT_VALUE(const LogIndex index, compare_password(user, std::move(password), source));
  limits_.users.succeeded(user);
  limits_.sources.give_back(counted, began);
  co_return index;
}

Task<Result<LogIndex>> PasswordChecks::check_relayed(RelayedLogIn who, std::string password) {
  const Duration wait = limits_.relayed.wait(who, bus_.now());
  if (wait > Duration::zero()) co_return relayed_must_wait(wait);
  DFS_CO_VALUE(const auto row, Rows(table_).get<UserRow>(keys::user(who.user)));
  // A wrong password may become right: with a new user, a new password, or the end of a lock.
  const std::string state = row && !row->locked ? std::to_string(row->password_index) : "";
  limits_.choose_salt(settings_.random_bytes);
  const std::string guess =
      hash_bytes(HashKind::sha256, limits_.guess_salt + state + " " + password);
  if (limits_.relayed.has_failed(who, guess)) co_return wrong_password();
  limits_.relayed.attempt(who, bus_.now());
  const Result<LogIndex> index = DFS_AWAIT(
      compare_password(who.user, std::move(password), who.client + " via " + who.gateway));
  if (index) limits_.relayed.succeeded(who, bus_.now());
  if (index.code() == Code::denied) limits_.relayed.failed(who, guess);
  co_return index;
}

// Takes as long for users that there are not.
Task<Result<LogIndex>> PasswordChecks::compare_password(std::string user, std::string password,
                                                        std::string source) {
  Rows rows(table_);
  const auto row = rows.get<UserRow>(keys::user(user));
  if (!row) co_return row.error();
  PasswordHash known;
  const bool has_password = *row && !(*row)->password.empty();
  if (has_password) {
    known = (*row)->password;
  } else {
    known = {Blob{std::string(kSaltBytes, 's')}, Blob{std::string(kPasswordHashBytes, '\0')},
             settings_.password_cost.passes, settings_.password_cost.memory_bytes};
  }
  DFS_AWAIT_VALUE(const bool right, queue_.fits(std::move(password), std::move(known)));
  if (!right || !has_password || (*row)->locked) {
    audit_.note("login-failed", user, source, "log-in");
    co_return wrong_password();
  }
  co_return (*row)->password_index;
}

// Wrong passwords slow down only this link: all its visitors come from the address of a gateway.
Task<Result<void>> PasswordChecks::check_share_password(std::string name, std::string password,
                                                        PasswordHash known, std::string source) {
  if (password.empty()) co_return Error{Code::denied, "this link needs a password"};
  const Duration wait = limits_.users.wait(name, bus_.now());
  if (wait > Duration::zero()) co_return must_wait(wait);
  limits_.users.attempt(name, bus_.now());
  DFS_AWAIT_VALUE(const bool right, queue_.fits(std::move(password), std::move(known)));
  if (!right) {
    audit_.note("denied", {}, source, "the password of a shared link");
    co_return Error{Code::denied, "this is not the password of the link"};
  }
  limits_.users.succeeded(name);
  co_return Result<void>();
}

}  // namespace dfs::lock
