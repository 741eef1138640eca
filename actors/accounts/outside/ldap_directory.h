// Checks passwords and finds people at an LDAP directory (RFC 4511), with libldap.
#pragma once

#include "actors/accounts/outside/outside.h"

namespace dfs::lock {

// The settings "ldap-…" of a head; deploy/manual/operate/log_ins.md explains them.
struct LdapSettings {
  std::vector<std::string> urls;
  bool starttls = true;
  std::string authorities;  // a file; empty: those of the system
  std::string bind_dn;      // empty: searches are anonymous
  std::string bind_password;
  std::string user_base;
  std::string user_filter = "(uid={user})";
  std::string name_attribute = "uid";
  std::vector<std::string> id_attributes = {"entryUUID", "objectGUID"};  // the first that it has
  std::string uid_attribute = "uidNumber";  // empty: the directory gives no numbers
  std::string gid_attribute = "gidNumber";
  std::string group_base;  // empty: the attribute memberOf has the groups
  std::string group_filter = "(|(member={dn})(uniqueMember={dn})(memberUid={user}))";
  bool nested_groups = true;
  std::string admin_group;                                     // a DN
  std::string user_group;                                      // likewise
  std::chrono::nanoseconds timeout = std::chrono::seconds(3);  // for each server
};

// `usage` if the settings cannot work. It asks no server.
Result<std::shared_ptr<PasswordDirectory>> open_ldap_directory(LdapSettings settings);

// Puts the escaped values (RFC 4515) in the places of {user} and {dn}.
std::string ldap_filter(std::string_view pattern, std::string_view user, std::string_view dn);

}  // namespace dfs::lock
