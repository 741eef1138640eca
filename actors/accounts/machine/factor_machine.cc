#include "actors/accounts/machine/factor_machine.h"

#include <bit>

#include "actors/accounts/machine/operations.h"
#include "messages/reasons.h"

namespace dfs::lock {

namespace {

constexpr const char* kFactorDemandKey = "all-factors-demanded";

Error factor_refusal(const char* why, const char* text) {
  return {Code::denied, text, {{"reason", why}}};
}

bool is_local_admin(const UserRow& user) {
  return user.role == Role::admin && user.source.empty();
}

void note_factor(PendingRows& rows, const KeepFactor& command, const char* what) {
  auto fields = told(command.log_in.user, {command.by, command.log_in.source});
  fields["what"] = what;
  rows.note("user-changed", std::move(fields));
}

Result<Granted> add_factor(PendingRows& rows, const KeepFactor& command) {
  BeginSession log_in = command.log_in;
  DFS_VALUE(UserRow user, existing_user(rows, log_in.user));
  DFS_VALUE(const FactorRow former, factor_of(rows, user.uid));
  if (former.is_on()) return has_factor_already();
  rows.put(keys::factor(user.uid), FactorRow{command.secret, rows.index()});
  DFS_CHECK(end_log_ins(rows, log_in.user, user, By::user));
  note_factor(rows, command, "second factor added");
  for (CodeProof& proof : log_in.code) proof.factor = rows.index();
  return begin_session(rows, log_in);
}

Result<void> remove_factor(PendingRows& rows, const KeepFactor& command) {
  const std::string& name = command.log_in.user;
  DFS_VALUE(UserRow user, existing_user(rows, name));
  DFS_VALUE(const FactorRow factor, factor_of(rows, user.uid));
  if (!factor.is_on()) return {Code::not_found, name + " has no second factor"};
  const bool is_own = command.action == FactorAction::remove;
  if (is_own) DFS_CHECK(spend_code(rows, user, command.log_in.code));
  rows.erase(keys::factor(user.uid));
  note_factor(rows, command, "second factor removed");
  DFS_VALUE(const bool demanded, demands_factor(rows));
  if (is_own && !(demanded && is_local_admin(user))) return {};
  return end_log_ins(rows, name, user, is_own ? By::user : By::admin);
}

Result<void> log_out_admins_without_factor(PendingRows& rows, const std::string& asker) {
  std::map<std::string, UserRow> admins;
  const std::string prefix = keys::user("");
  DFS_CHECK(rows.scan(prefix, after_prefix(prefix), [&](auto key, auto value) {
    const auto user = decode<UserRow>(value);
    if (user && is_local_admin(*user)) admins.emplace(key.substr(prefix.size()), *user);
    return true;
  }));
  for (auto& [name, user] : admins) {
    DFS_VALUE(const FactorRow factor, factor_of(rows, user.uid));
    if (factor.is_on()) continue;
    if (name == asker) return {Code::invalid, "you have no second factor yourself; add one first"};
    DFS_CHECK(end_log_ins(rows, name, user, By::admin));
  }
  return {};
}

Result<void> set_factor_demand(PendingRows& rows, const KeepFactor& command) {
  const bool wanted = command.action == FactorAction::demand;
  DFS_VALUE(const bool demanded, demands_factor(rows));
  if (wanted == demanded) return {};
  if (wanted) DFS_CHECK(log_out_admins_without_factor(rows, command.by));
  wanted ? rows.put(kFactorDemandKey, MarkRow()) : rows.erase(kFactorDemandKey);
  rows.note(wanted ? "setting-set" : "setting-unset",
            {{"name", "factor demand"}, {"by", command.by}, {"source", command.log_in.source}});
  return {};
}

}  // namespace

Error has_factor_already() {
  return {Code::exists, "this user has a second factor already; remove it first"};
}

Result<Granted> keep_factor(PendingRows& rows, const KeepFactor& command) {
  if (command.action == FactorAction::confirm) return add_factor(rows, command);
  const bool removes =
      command.action == FactorAction::remove || command.action == FactorAction::reset;
  DFS_CHECK(removes ? remove_factor(rows, command) : set_factor_demand(rows, command));
  return Granted{{}, rows.receipt()};
}

Result<FactorRow> factor_of(Rows& rows, uint32_t uid) {
  DFS_VALUE(const auto row, rows.get<FactorRow>(keys::factor(uid)));
  return row.value_or(FactorRow());
}

Result<bool> demands_factor(Rows& rows) {
  DFS_VALUE(const auto mark, rows.get<MarkRow>(kFactorDemandKey));
  return mark.has_value();
}

Result<FactorState> factor_state(Rows& rows, const std::string& name) {
  FactorState state;
  DFS_VALUE(state.demanded, demands_factor(rows));
  DFS_VALUE(const auto user, rows.get<UserRow>(keys::user(name)));
  if (!user) return state;
  DFS_VALUE(const FactorRow factor, factor_of(rows, user->uid));
  state.on = factor.is_on();
  const auto used = static_cast<uint32_t>(std::popcount(factor.used_recovery));
  if (state.on) state.recovery_left = kRecoveryCodes - used;
  return state;
}

Result<void> check_needs_no_code(Rows& rows, const UserRow& user) {
  DFS_VALUE(const FactorRow factor, factor_of(rows, user.uid));
  if (factor.is_on()) {
    return factor_refusal(reason::kCodeNeeded,
                          "this user has a second factor; give its code too, or use a token");
  }
  DFS_VALUE(const bool demanded, demands_factor(rows));
  const bool is_excused = factor.since != 0 && factor.since == user.password_index;
  if (!demanded || !is_local_admin(user) || is_excused) return {};
  return factor_refusal(reason::kFactorNeeded,
                        "administrators need a second factor here; add one in the console, or "
                        "with: dfsctl factor add USER");
}

Result<void> spend_code(PendingRows& rows, const UserRow& user, const CodeProofs& code) {
  DFS_VALUE(FactorRow factor, factor_of(rows, user.uid));
  if (code.empty() || !factor.is_on()) return check_needs_no_code(rows, user);
  const CodeProof& proof = code.front();
  const bool is_unused = proof.step > factor.step || (proof.recovery & ~factor.used_recovery) != 0;
  if (proof.factor != factor.since || !is_unused) {
    return factor_refusal(reason::kCode, "this code was used already; give the next one");
  }
  factor.step = std::max(factor.step, proof.step);
  factor.used_recovery |= proof.recovery;
  rows.put(keys::factor(user.uid), factor);
  return {};
}

Result<void> drop_factor(PendingRows& rows, uint32_t uid) {
  DFS_VALUE(const auto row, rows.get<FactorRow>(keys::factor(uid)));
  if (row) rows.erase(keys::factor(uid));
  return {};
}

void excuse_from_factor(PendingRows& rows, uint32_t uid) {
  rows.put(keys::factor(uid), FactorRow{.since = rows.index()});
}

}  // namespace dfs::lock
