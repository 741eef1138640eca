#include "actors/accounts/own_roles.h"

#include "actors/accounts/temporary_key.h"
#include "messages/feature_levels.h"

namespace dfs::lock {

OwnRoles::OwnRoles(const AccountContext& context) : AccountPart(context) {
  for (const auto& [name, role] : settings_.outside.roles) roles_[name] = digest_of_rule(role);
}

bool OwnRoles::note() {
  if (replica_.level() < kFencingLevel) return true;
  Rows rows(table_);
  const Result<RoleDigests> kept = kept_own_roles(rows);
  if (kept && *kept == roles_) return true;
  if (!kept || std::exchange(noting_, true)) return false;
  service_.propose(KeepOwnRoles{roles_}, [this](const Result<Outcome>& outcome) {
    noting_ = false;
    if (!outcome) command_failed("KeepOwnRoles", outcome.error());
  });
  return false;
}

bool OwnRoles::holds_back(const Envelope& envelope) {
  if (envelope.header.type != AssumeWebRole::kType || note()) return false;
  service_.refuse(envelope, {Code::unavailable, "this head notes its roles; ask again", {}, 20});
  return true;
}

}  // namespace dfs::lock
