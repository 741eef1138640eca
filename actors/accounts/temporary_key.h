// A temporary key has no row. Its session token is the wrapped rest.
#pragma once

#include "actors/accounts/account_settings.h"
#include "actors/accounts/machine/rows.h"
#include "messages/doors/access_keys.h"

namespace dfs::lock {

// The content of a session token.
struct TemporaryTerms {
  std::string parent;    // the access key that has asked for it; empty with a role
  uint64_t session = 0;  // of that key
  std::string secret = {};
  int64_t until_ms = 0;
  std::string policy = {};
  std::string role = {};
  std::string rule = {};  // a digest of the role's rule
  uint32_t uid = 0;       // of the role's user
  int64_t issued_ms = 0;
  LogIndex role_stamp = 0;  // see machine/role_stamps.h
  LogIndex user_stamp = 0;
  DFS_FIELDS(parent, session, secret, until_ms, policy, role, rule, uid, issued_ms, role_stamp,
             user_stamp)
};

std::string digest_of_rule(const WebRole& role);

// It chooses the name and the secret.
TemporaryKey make_temporary_key(const AccountSettings& settings, TemporaryTerms terms);
// `corrupt` if the token is not that of the key.
Result<TemporaryTerms> terms_of_token(const AccountSettings& settings,
                                      const std::string& access_key, const std::string& token);

// The terms of a key of this role, without its times and its policy. `denied` with the reason
// "identity" if the user of the role is gone or locked.
Result<TemporaryTerms> terms_of_role(Rows& rows, const std::string& name, const WebRole& role);
// What a key of a role acts as. `denied` with the reason "access-key" if the role has changed, or
// if its user is gone or locked.
Result<SessionRow> session_of_role(Rows& rows, const WebRoles& roles, const TemporaryTerms& terms);

}  // namespace dfs::lock
