#include "actors/accounts/password_checks.h"

#include <algorithm>

#include "actors/accounts/machine/factor_machine.h"
#include "actors/accounts/machine/rows.h"
#include "actors/accounts/passwords/one_time_codes.h"
#include "messages/crypto/hashes.h"
#include "messages/doors/relayed.h"
#include "messages/key_wrap.h"
#include "messages/reasons.h"

namespace dfs::lock {

Task<Result<PasswordHash>> PasswordChecks::hash_of(std::string password, std::string party) {
  return queue_.hash(std::move(password), settings_.random_bytes(kSaltBytes),
                     settings_.password_cost, std::move(party));
}

Task<Result<LogIndex>> PasswordChecks::check_password(std::string user, std::string password,
                                                      Envelope origin) {
  const std::string source = source_of(origin.header);
  // Who changes a password can guess only their own, so others at that source need not wait.
  const bool is_own = origin.header.type == Type::ChangePassword;
  const std::string counted = peer_of(origin.header) + (is_own ? " " + user : "");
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

Task<Result<LogIndex>> PasswordChecks::check_stranger(std::string user, std::string password,
                                                      Envelope origin) {
  RelayedLogIn who{peer_of(origin.header), relayed_client(origin.header.from), user};
  if (who.client.empty()) who.client = origin.header.client;
  if (who.client.empty()) {
    return check_password(std::move(user), std::move(password), std::move(origin));
  }
  return check_relayed(std::move(who), std::move(password), source_of(origin.header));
}

Error wrong_code() {
  return {Code::denied,
          "the code is wrong; check the clock of the device that makes it",
          {{"reason", reason::kCode}}};
}

// A code for recovery is too long to guess. So it works while a thief of the password tries codes.
Result<CodeProofs> PasswordChecks::check_code(const std::string& name, const std::string& code,
                                              const Envelope& origin) {
  Rows rows(table_);
  DFS_VALUE(const auto user, rows.get<UserRow>(keys::user(name)));
  if (!user) return wrong_password();
  DFS_VALUE(const FactorRow factor, factor_of(rows, user->uid));
  if (code.empty()) DFS_CHECK(check_needs_no_code(rows, *user));
  if (!factor.is_on()) return CodeProofs();
  const Result<std::string> secret =
      unwrap(key_of_keys(settings_.key_of_keys), factor_purpose(user->uid), factor.secret.bytes);
  if (!secret) {
    return Error{Code::io_error,
                 "this head cannot open the second factor; give every head the same sealing.key"};
  }
  CodeProof proof{factor.since, 0, recovery_bit(*secret, code)};
  if (proof.recovery != 0) return CodeProofs{proof};
  const std::string counted = std::to_string(factor.since);
  const Duration wait = limits_.codes.wait(counted, bus_.now());
  if (wait > Duration::zero()) return relayed_must_wait(wait);  // no client shall repeat it
  proof.step = step_of_code(*secret, code, replica_.time_ms());
  if (proof.step != 0) return CodeProofs{proof};
  limits_.codes.take(counted, bus_.now());
  audit_.note("login-failed", name, source_of(origin.header), "second factor");
  return wrong_code();
}

Task<Result<LogIndex>> PasswordChecks::check_relayed(RelayedLogIn who, std::string password,
                                                     std::string source) {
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
  const Result<LogIndex> index =
      DFS_AWAIT(compare_password(who.user, std::move(password), std::move(source)));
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
  DFS_AWAIT_VALUE(const bool right, queue_.fits(std::move(password), std::move(known), source));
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
  DFS_AWAIT_VALUE(const bool right, queue_.fits(std::move(password), std::move(known), source));
  if (!right) {
    audit_.note("denied", {}, source, "the password of a shared link");
    co_return Error{Code::denied, "this is not the password of the link"};
  }
  limits_.users.succeeded(name);
  co_return Result<void>();
}

}  // namespace dfs::lock
