// Makes the clients of LDAP and OpenID Connect from the settings of a head.
#include <filesystem>

#include "actors/accounts/outside/web_identity.h"
#include "actors/gateway/s3/policies/key_policy.h"
#include "broker/text_file.h"
#include "cli/daemon/outside_settings.h"

namespace dfs::cli {

namespace {

constexpr size_t kProviderNameBytesMax = 64;
constexpr size_t kRoleNameBytesMax = 64;

Result<std::string> read_setting_file(const std::string& setting, const std::string& path) {
  Result<std::string> text = read_text_file(path);
  if (!text) return Error{Code::usage, "--" + setting + ": " + text.error().text};
  return text;
}

Result<void> open_ldap(OutsideOptions& options) {
  lock::LdapSettings& ldap = options.ldap;
  if (ldap.urls.empty()) {
    const std::string given = ldap.user_base + ldap.group_base + ldap.bind_dn + ldap.admin_group +
                              ldap.user_group + ldap.authorities + options.ldap_password_file;
    if (given.empty()) return {};
    return {Code::usage, "the settings of LDAP need --ldap-url, the address of the directory"};
  }
  DFS_CHECK(check_authorities("ldap-ca-file", ldap.authorities));
  DFS_VALUE(ldap.bind_password,
            first_line_of_setting("ldap-bind-password-file", options.ldap_password_file));
  DFS_VALUE(options.log_ins.directory, lock::open_ldap_directory(ldap));
  options.log_ins.far_numbers |= !(ldap.uid_attribute + ldap.gid_attribute).empty();
  return {};
}

Result<void> open_oidc(OutsideOptions& options) {
  lock::OidcSettings& oidc = options.oidc;
  if (oidc.issuer.empty()) {
    const std::string given = oidc.client_id + oidc.redirect + oidc.admin_group + oidc.user_group +
                              oidc.authorities + options.oidc_secret_file;
    if (given.empty()) return {};
    return {Code::usage,
            "the settings of OpenID Connect need --oidc-issuer, the provider's address"};
  }
  const std::string& label = options.log_ins.provider_name;
  if (label.empty() || label.size() > kProviderNameBytesMax) {
    return {Code::usage, "--oidc-label must have 1 to 64 bytes"};
  }
  DFS_CHECK(check_authorities("oidc-ca-file", oidc.authorities));
  DFS_VALUE(oidc.client_secret,
            first_line_of_setting("oidc-client-secret-file", options.oidc_secret_file));
  DFS_VALUE(options.log_ins.provider, lock::open_oidc_provider(oidc));
  options.log_ins.console = oidc.redirect;
  options.log_ins.issuer = oidc.issuer;
  options.log_ins.far_numbers |= !(oidc.uid_claim + oidc.gid_claim).empty();
  return {};
}

using TextsByRole = std::map<std::string, std::string>;

Result<TextsByRole> texts_by_role(const std::string& setting,
                                  const std::vector<std::string>& entries) {
  constexpr const char* kSigns =
      "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-.";
  TextsByRole texts;
  for (const std::string& entry : entries) {
    const size_t end = entry.find_first_not_of(kSigns);
    if (end == 0 || end > kRoleNameBytesMax || entry[end] != '=') {
      return Error{Code::usage, "--" + setting +
                                    " is NAME=…, without a comma; a name has up to 64 letters, "
                                    "digits and _-."};
    }
    texts[entry.substr(0, end)] = entry.substr(end + 1);
  }
  return texts;
}

// A misspelt name must not leave a role without its policy.
Result<TextsByRole> files_by_role(const std::string& setting,
                                  const std::vector<std::string>& entries,
                                  const TextsByRole& rules) {
  DFS_VALUE(TextsByRole texts, texts_by_role(setting, entries));
  for (auto& [name, text] : texts) {
    const std::string both = "--" + setting + " " + name;
    if (!rules.contains(name)) return Error{Code::usage, both + " needs --sts-role " + name};
    if (!text.starts_with('@')) return Error{Code::usage, "--" + setting + " is NAME=@FILE"};
    DFS_VALUE(text, read_setting_file(setting, text.substr(1)));
    if (text.empty()) return Error{Code::usage, both + ": its file is empty"};
  }
  return texts;
}

Result<lock::WebRoles> open_web_roles(const WebRoleOptions& options) {
  DFS_CHECK(check_authorities("sts-ca-file", options.authorities));
  DFS_VALUE(const TextsByRole rules, texts_by_role("sts-role", options.rules));
  DFS_VALUE(TextsByRole policies, files_by_role("sts-role-policy", options.policies, rules));
  DFS_VALUE(TextsByRole keys, files_by_role("sts-role-keys", options.keys, rules));
  lock::WebRoles roles;
  for (const auto& [name, rule] : rules) {
    Result<lock::WebRole> role = lock::open_web_role({rule, keys[name], options.authorities});
    if (!role) return Error{Code::usage, "--sts-role " + name + ": " + role.error().text};
    role->policy = policies[name];
    if (const Result<void> good = gateway::s3::check_key_policy(role->policy); !good) {
      return Error{Code::usage, "--sts-role-policy " + name + ": " + good.error().text};
    }
    roles.emplace(name, std::move(*role));
  }
  return roles;
}

}  // namespace

Result<std::string> first_line_of_setting(const std::string& setting, const std::string& path) {
  if (path.empty()) return std::string();
  DFS_VALUE(const std::string text, read_setting_file(setting, path));
  std::string line = text.substr(0, text.find('\n'));
  if (line.empty()) {
    return Error{Code::usage, "--" + setting + ": the first line of " + path + " is empty"};
  }
  using std::filesystem::perms;
  std::error_code failed;
  const perms mode = std::filesystem::status(path, failed).permissions();
  if ((mode & (perms::group_all | perms::others_all)) == perms::none) return line;
  return Error{Code::usage, "other users can read the " + setting + "; run: chmod 600 " + path};
}

Result<void> check_authorities(const std::string& setting, const std::string& path) {
  if (path.empty()) return {};
  DFS_VALUE(const std::string text, read_setting_file(setting, path));
  if (text.contains("-----BEGIN CERTIFICATE-----")) return {};
  return {Code::usage, "--" + setting + ": " + path + " has no certificate in the PEM format"};
}

Result<lock::OutsideLogIns> open_outside(OutsideOptions options) {
  DFS_CHECK(open_ldap(options));
  DFS_CHECK(open_oidc(options));
  DFS_VALUE(options.log_ins.roles, open_web_roles(options.roles));
  return std::move(options.log_ins);
}

}  // namespace dfs::cli
