// The settings of log-ins by LDAP and by OpenID Connect.
#pragma once

#include "actors/accounts/outside/ldap_directory.h"
#include "actors/accounts/outside/oidc_provider.h"
#include "broker/config.h"

namespace dfs::cli {

struct WebRoleOptions {
  std::vector<std::string> rules;     // NAME=RULE
  std::vector<std::string> policies;  // NAME=@FILE
  std::vector<std::string> keys;      // likewise
  std::string authorities;
};

struct OutsideOptions {
  lock::LdapSettings ldap;
  std::string ldap_password_file;
  lock::OidcSettings oidc;
  std::string oidc_secret_file;
  lock::OutsideLogIns log_ins;
  WebRoleOptions roles;
};

void add_outside_settings(Settings& settings, OutsideOptions& options);

// Reads the files and checks the settings. It asks no server, so a head starts while that is away.
// Only dfsd has these functions (open_outside.cc).
Result<lock::OutsideLogIns> open_outside(OutsideOptions options);
// The first line of a file that no other user can read; empty if the setting names no file.
Result<std::string> first_line_of_setting(const std::string& setting, const std::string& path);
// `usage` unless the path is empty, or its file has a certificate.
Result<void> check_authorities(const std::string& setting, const std::string& path);

}  // namespace dfs::cli
