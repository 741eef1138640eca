// The settings of log-ins by LDAP and by OpenID Connect.
#pragma once

#include "actors/accounts/outside/ldap_directory.h"
#include "actors/accounts/outside/oidc_provider.h"
#include "broker/config.h"

namespace dfs::cli {

struct OutsideOptions {
  lock::LdapSettings ldap;
  std::string ldap_password_file;
  lock::OidcSettings oidc;
  std::string oidc_secret_file;
  lock::OutsideLogIns log_ins;
};

void add_outside_settings(Settings& settings, OutsideOptions& options);

// Reads the files and checks the settings. It asks no server, so a head starts while that is away.
// Only dfsd has this function (open_outside.cc).
Result<lock::OutsideLogIns> open_outside(OutsideOptions options);

}  // namespace dfs::cli
