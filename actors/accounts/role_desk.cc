#include "actors/accounts/role_desk.h"

#include <algorithm>

#include "actors/accounts/temporary_key.h"
#include "messages/reasons.h"

namespace dfs::lock {

namespace {

constexpr int64_t kUsualRoleKeyMs = 3'600'000;

Result<int64_t> lifetime_of(const AssumeWebRole& request, const WebRole& role) {
  if (request.lasts_ms == 0) return std::min(kUsualRoleKeyMs, role.lasts_ms_max);
  if (request.lasts_ms <= role.lasts_ms_max) return request.lasts_ms;
  return Error{Code::invalid, "a key of this role lasts at most " +
                                  std::to_string(role.lasts_ms_max / 1000) +
                                  " seconds; ask for less"};
}

}  // namespace

bool RoleDesk::receive(const Envelope& envelope) {
  return serve_if_among<AssumeWebRole>(service_, *this, envelope);
}

void RoleDesk::on(const Envelope& envelope, const AssumeWebRole& request) {
  scope_.spawn(answer(origin_of(envelope), request));
}

Task<void> RoleDesk::answer(Envelope origin, AssumeWebRole request) {
  Result<TemporaryKey> key = DFS_AWAIT(issue(source_of(origin.header), request));
  if (key.code() == Code::denied && !key.error().has_reason(reason::kProviderAway)) {
    audit_.deny(origin, {}, "S3 web identity: " + key.error().cause["reason"]);
  }
  service_.answer_with(origin, key);
}

// The rows may be a moment old. That is safe, because each use of the key reads them again.
Task<Result<TemporaryKey>> RoleDesk::issue(std::string source, AssumeWebRole request) {
  DFS_CO_CHECK(check_people_level());
  Rows before(table_);
  DFS_CO_CHECK(access_keys_.check_gateway_key(before, request.gateway));
  const auto found = settings_.outside.roles.find(request.role);
  if (found == settings_.outside.roles.end()) {
    co_return outside_refusal(
        reason::kIdentity,
        "there is no such role; an administrator adds it to the setting sts-role");
  }
  const WebRole role = found->second;
  const WebTokens::Shown shown{request.role, role.judge, request.token, replica_.time_ms()};
  DFS_AWAIT_VALUE(const std::string subject, tokens_.subject_of(shown));
  DFS_CO_VALUE(const int64_t lasts_ms, lifetime_of(request, role));
  Rows rows(table_);
  DFS_CO_VALUE(TemporaryTerms terms, terms_of_role(rows, request.role, role));
  terms.issued_ms = replica_.time_ms();
  terms.until_ms = terms.issued_ms + lasts_ms;
  terms.policy = request.policy;
  DFS_CO_VALUE(const SessionRow session, session_of_role(rows, settings_.outside.roles, terms));
  audit_.note("login", session.user, source, "the role " + request.role + " for " + subject);
  TemporaryKey key = make_temporary_key(settings_, std::move(terms));
  key.subject = subject;
  key.issuer = role.issuer;
  co_return key;
}

}  // namespace dfs::lock
