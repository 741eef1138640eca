// One connection to an LDAP server, with libldap. All methods block.
#pragma once

#include <map>
#include <memory>
#include <optional>

#include "actors/accounts/outside/ldap_directory.h"

struct ldap;

namespace dfs::lock {

// The most entries of one search, and the most values of one attribute.
inline constexpr int kLdapItemsMax = 5000;

struct LdapName {
  std::string normal;  // equal for two spellings of one DN
  std::string first;   // the value of its first part: "staff" of "cn=staff,dc=example"
};
std::optional<LdapName> parse_ldap_name(const std::string& text);

// The bytes of a sockaddr.
using LdapAddress = std::string;
// At least one, and at most eight. Errors: `unavailable`.
Result<std::vector<LdapAddress>> addresses_of(const std::string& url);

struct LdapEntry {
  std::string dn;
  std::map<std::string, std::vector<std::string>> values = {};  // by name, in small letters
  bool whole = true;  // false: the server has withheld a range of values

  std::vector<std::string> all(const std::string& attribute) const;
  std::string first(const std::string& attribute) const;  // empty if it has none
};

struct LdapSearch {
  std::string base;
  std::string filter;
  std::vector<std::string> attributes;
  int most = 1;
  const char* what = "a search";  // for errors
  bool below = true;              // false: only the base itself
};

enum class PasswordVerdict : uint8_t { right, wrong, only_to_change };

// `unavailable` means that the connection is of no further use.
class LdapConnection {
 public:
  explicit LdapConnection(const LdapSettings& settings);
  ~LdapConnection();
  LdapConnection(const LdapConnection&) = delete;
  LdapConnection& operator=(const LdapConnection&) = delete;

  // Only tries the options, and does not connect.
  Result<void> prepare(const std::string& url);
  // `patience`: for the server to take the connection.
  Result<void> open(const std::string& url, const LdapAddress& address,
                    std::chrono::nanoseconds patience);
  // The server has the whole of `ldap-timeout` again.
  void restart_clock();

  // From then on the connection acts as that entry.
  Result<PasswordVerdict> try_password(const std::string& dn, const std::string& password);
  // Errors: `too_large`, more entries fit; `not_found`, the base is missing, closed or elsewhere;
  // `denied`, the server gave up.
  Result<std::vector<LdapEntry>> search(const LdapSearch& wanted);
  bool takes_filter(const std::string& filter);

 private:
  class SocketWatch;

  Result<void> set_options(const std::string& url);
  Result<void> checked(const std::string& what, int status) const;
  Result<std::vector<LdapEntry>> search_once(const LdapSearch& wanted);
  Result<void> join_ranges(LdapEntry& entry);

  const LdapSettings& settings_;
  const std::unique_ptr<SocketWatch> watch_;
  ldap* ldap_ = nullptr;
};

}  // namespace dfs::lock
