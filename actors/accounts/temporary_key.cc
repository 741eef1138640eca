#include "actors/accounts/temporary_key.h"

#include <algorithm>

#include "actors/accounts/machine/role_stamps.h"
#include "messages/crypto/hashes.h"
#include "messages/key_wrap.h"
#include "messages/reasons.h"

namespace dfs::lock {

namespace {

constexpr size_t kRuleDigestBytes = 16;

std::string token_purpose(const std::string& access_key) {
  return "zdfs session token 1 " + access_key;
}

// Empty if the user is removed or locked, or has left.
Result<std::string> name_of_active_user(Rows& rows, uint32_t uid) {
  DFS_VALUE(const auto name, rows.get<UidRow>(keys::uid(uid)));
  if (!name) return std::string();
  DFS_VALUE(const auto user, rows.get<UserRow>(keys::user(name->user)));
  return user && user->uid == uid && !user->locked && !user->left ? name->user : std::string();
}

}  // namespace

std::string digest_of_rule(const WebRole& role) {
  return to_hex(hash_bytes(HashKind::sha256, role.rule).substr(0, kRuleDigestBytes));
}

TemporaryKey make_temporary_key(const AccountSettings& settings, TemporaryTerms terms) {
  const RandomBytes& random = settings.random_bytes;
  TemporaryKey key{"TEMP" + to_hex(random(8)), to_hex(random(20)), "", terms.until_ms};
  terms.secret = key.secret;
  key.session_token = to_base64(wrap(key_of_keys(settings.key_of_keys),
                                     token_purpose(key.access_key), encode_row(terms), random));
  return key;
}

Result<TemporaryTerms> terms_of_token(const AccountSettings& settings,
                                      const std::string& access_key, const std::string& token) {
  // A token has no row, so the thief of a former key could invent one.
  DFS_VALUE(const std::string bytes,
            unwrap(key_of_keys(settings.key_of_keys.present()), token_purpose(access_key),
                   from_base64(token).value_or("")));
  return decode<TemporaryTerms>(bytes);
}

Result<TemporaryTerms> terms_of_role(Rows& rows, const std::string& name, const WebRole& role) {
  const Error gone = outside_refusal(
      reason::kIdentity, "the user of the role is removed or locked; ask an administrator");
  TemporaryTerms terms{.parent = {}, .role = name, .rule = digest_of_rule(role)};
  if (role.uid) {
    terms.uid = *role.uid;
  } else {
    DFS_VALUE(const auto user, rows.get<UserRow>(keys::user(role.user)));
    if (!user) return gone;
    terms.uid = user->uid;
  }
  DFS_VALUE(const std::string user, name_of_active_user(rows, terms.uid));
  if (user.empty()) return gone;
  DFS_VALUE(terms.role_stamp, stamp_of_role(rows, name));
  DFS_VALUE(terms.user_stamp, stamp_of_user(rows, terms.uid));
  return terms;
}

Result<SessionRow> session_of_role(Rows& rows, const WebRoles& roles, const TemporaryTerms& terms) {
  SessionRow session;
  DFS_VALUE(session.user, name_of_active_user(rows, terms.uid));
  const auto role = roles.find(terms.role);
  DFS_VALUE(const LogIndex role_stamp, stamp_of_role(rows, terms.role));
  DFS_VALUE(const LogIndex user_stamp, stamp_of_user(rows, terms.uid));
  const bool has_ended = role_stamp != terms.role_stamp || user_stamp != terms.user_stamp;
  if (has_ended || session.user.empty() || role == roles.end() ||
      digest_of_rule(role->second) != terms.rule) {
    return outside_refusal(reason::kAccessKey,
                           "the temporary key has ended with its role or its user");
  }
  // The end of all tickets of the user does not end the role.
  DFS_VALUE(const auto ended, rows.get<RevocationRow>(keys::revocation(session.user, 0)));
  session.issued_ms = std::max(terms.issued_ms, ended ? ended->before_ms + 1 : 0);
  session.expires_ms = terms.until_ms;
  session.token = true;
  session.policy = role->second.policy;
  return session;
}

}  // namespace dfs::lock
