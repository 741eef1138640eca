#include "actors/accounts/outside/ldap_directory.h"

#include <ldap.h>

#include <algorithm>
#include <atomic>
#include <mutex>

#include "actors/accounts/outside/ldap_people.h"
#include "messages/encoding/hex.h"
#include "messages/reasons.h"

namespace dfs::lock {

namespace {

constexpr size_t kLdapServersMax = 3;
// Where a name has several addresses, each gets this share of the time to take the connection.
constexpr int kConnectShare = 3;

class LdapDirectory : public PasswordDirectory {
 public:
  explicit LdapDirectory(LdapSettings settings)
      : settings_(std::move(settings)), good_addresses_(settings_.urls.size()) {}

  Vouched check(const std::string& user, const std::string& password) override {
    // A server takes a bind without a password as anonymous, and says yes (RFC 4513, 5.1.2).
    // Some servers end a password at its first NUL.
    Vouched person = outside_refusal(reason::kPassword, "wrong password");
    if (password.empty() || password.contains('\0')) return person;
    DFS_CHECK(ask_servers([&](LdapPeople& people) -> Result<bool> {
      person = people.log_in(user, password);
      if (person.code() == Code::unavailable) return person.error();
      return true;
    }));
    return person;
  }

  // One server may lag behind the others. So a person has left only if none of them has the person.
  Result<Findings> look_up(const std::vector<Sought>& users,
                           const std::vector<Sought>& witnesses) override {
    Findings findings(users.size(), Error{Code::unavailable, "no server has answered"});
    const auto is_settled = [&](size_t i) {
      return findings[i].ok() && (!findings[i]->left || users[i].left);
    };
    const Result<void> asked = ask_servers([&](LdapPeople& people) -> Result<bool> {
      bool complete = true;
      for (size_t i = 0; i < users.size(); ++i) {
        if (is_settled(i)) continue;
        Result<Person> found = people.look_up(users[i], witnesses);
        if (found.code() == Code::unavailable) return found.error();
        if (found || !findings[i]) findings[i] = std::move(found);
        complete = complete && is_settled(i);
      }
      return complete;
    });
    if (!asked && findings.front().code() == Code::unavailable) return asked.error();
    return findings;
  }

  std::vector<TrialResult> probe() override {
    std::vector<TrialResult> results;
    for (size_t server = 0; server < settings_.urls.size(); ++server) {
      const Result<bool> found = ask_addresses(server, &LdapPeople::finds_anybody);
      std::string text = " answers, and has users in " + settings_.user_base;
      if (!found) {
        text = ": " + found.error().text;
      } else if (!*found) {
        text = " answers, but ldap-user-filter finds nobody in " + settings_.user_base;
      }
      results.push_back({kLdapSource, found && *found, settings_.urls[server] + text});
    }
    return results;
  }

 private:
  // Returns whether it has all that it wants. Errors: `unavailable`.
  using Question = std::function<Result<bool>(LdapPeople& people)>;

  // Fails if no server answers.
  Result<void> ask_servers(const Question& question) {
    std::string failures;
    bool answered = false;
    const size_t first = next_server_;
    for (size_t i = 0; i < settings_.urls.size(); ++i) {
      const size_t server = (first + i) % settings_.urls.size();
      const Result<bool> complete = ask_addresses(server, question);
      if (complete && *complete) return {};
      answered = answered || complete.ok();
      if (answered) continue;
      next_server_ = (server + 1) % settings_.urls.size();
      failures += (i == 0 ? "" : "; ") + settings_.urls[server] + ": " + complete.error().text;
    }
    if (answered) return {};
    return outside_refusal(reason::kProviderAway, "the heads cannot ask the directory server (" +
                                                      failures + "); try again later");
  }

  Result<bool> ask_addresses(size_t server, const Question& question) {
    const std::string& url = settings_.urls[server];
    DFS_VALUE(std::vector<LdapAddress> addresses, addresses_of(url));
    {
      const std::lock_guard guard(mutex_);
      const auto good = std::ranges::find(addresses, good_addresses_[server]);
      std::rotate(addresses.begin(), good, addresses.end());
    }
    const auto patience = settings_.timeout / (addresses.size() > 1 ? kConnectShare : 1);
    std::string failures;
    for (const LdapAddress& address : addresses) {
      LdapConnection connection(settings_);
      LdapPeople people(settings_, connection);
      const Result<void> opened = connection.open(url, address, patience);
      Result<bool> complete = opened ? question(people) : Result<bool>(opened.error());
      if (complete) {
        const std::lock_guard guard(mutex_);
        good_addresses_[server] = address;
        return complete;
      }
      failures += (failures.empty() ? "" : ", and then ") + complete.error().text;
    }
    return Error{Code::unavailable, failures};
  }

  const LdapSettings settings_;
  std::atomic<size_t> next_server_ = 0;
  std::mutex mutex_;
  std::vector<LdapAddress> good_addresses_;  // of each server, the one that answered last
};

// Such a name goes into filters as it is.
bool is_attribute_name(const std::string& name) {
  return !name.empty() && folded_name(name).find_first_not_of(
                              "abcdefghijklmnopqrstuvwxyz0123456789-.;") == name.npos;
}

Result<void> check_ldap_attributes(const LdapSettings& settings) {
  if (settings.name_attribute.empty()) return {Code::usage, "--ldap-name-attribute is empty"};
  if (settings.id_attributes.empty()) return {Code::usage, "--ldap-id-attribute is empty"};
  std::vector<std::pair<std::string, std::string>> given = {{"name", settings.name_attribute}};
  for (const std::string& name : settings.id_attributes) given.emplace_back("id", name);
  if (!settings.uid_attribute.empty()) given.emplace_back("uid", settings.uid_attribute);
  if (!settings.gid_attribute.empty()) given.emplace_back("gid", settings.gid_attribute);
  for (const auto& [setting, name] : given) {
    if (is_attribute_name(name)) continue;
    return {Code::usage,
            "--ldap-" + setting + "-attribute " + name + " is no name of an attribute"};
  }
  return {};
}

Result<void> check_ldap_url(const std::string& url) {
  LDAPURLDesc* parts = nullptr;
  bool good = ldap_url_parse(url.c_str(), &parts) == LDAP_URL_SUCCESS;
  good = good && parts->lud_host != nullptr && *parts->lud_host != '\0' && parts->lud_port > 0 &&
         parts->lud_port < 65'536 && (parts->lud_dn == nullptr || *parts->lud_dn == '\0');
  ldap_free_urldesc(parts);
  const bool known = url.starts_with("ldap://") || url.starts_with("ldaps://");
  if (good && known && !url.contains(' ')) return {};
  return {Code::usage, "--ldap-url " + url + " is not ldap://HOST[:PORT] or ldaps://HOST[:PORT]"};
}

Result<void> check_ldap_names(const LdapSettings& settings) {
  if (settings.user_base.empty()) {
    return {Code::usage, "--ldap-url needs --ldap-user-base, such as ou=people,dc=example,dc=org"};
  }
  const std::pair<std::string, std::string> names[] = {{"user-base", settings.user_base},
                                                       {"group-base", settings.group_base},
                                                       {"admin-group", settings.admin_group},
                                                       {"user-group", settings.user_group}};
  for (const auto& [setting, dn] : names) {
    if (dn.empty() || parse_ldap_name(dn)) continue;
    return {Code::usage, "--ldap-" + setting + " " + dn +
                             " is no distinguished name, such as cn=staff,dc=example,dc=org"};
  }
  DFS_CHECK(check_ldap_attributes(settings));
  if (settings.bind_dn.empty() == settings.bind_password.empty()) return {};
  return {
      Code::usage,
      "--ldap-bind-dn and --ldap-bind-password-file go together, and the file needs a password"};
}

}  // namespace

std::string ldap_filter(std::string_view pattern, std::string_view user, std::string_view dn) {
  constexpr std::string_view kSpecial("*()\\\0", 5);
  std::string filter;
  while (!pattern.empty()) {
    const bool is_user = pattern.starts_with("{user}");
    if (!is_user && !pattern.starts_with("{dn}")) {
      filter += pattern.front();
      pattern.remove_prefix(1);
      continue;
    }
    for (const char c : is_user ? user : dn) {
      const std::string byte(1, c);
      filter += kSpecial.contains(c) ? "\\" + to_hex(byte) : byte;
    }
    pattern.remove_prefix(pattern.find('}') + 1);
  }
  return filter;
}

Result<std::shared_ptr<PasswordDirectory>> open_ldap_directory(LdapSettings settings) {
  if (settings.urls.size() > kLdapServersMax) {
    return Error{Code::usage, "--ldap-url names more than three servers"};
  }
  DFS_CHECK(check_ldap_names(settings));
  for (const std::string& url : settings.urls) {
    DFS_CHECK(check_ldap_url(url));
    LdapConnection connection(settings);
    if (const auto ready = connection.prepare(url); !ready) {
      return Error{Code::usage, "--ldap-url " + url + ": " + ready.error().text};
    }
    const auto is_filter = [&](const std::string& pattern, std::string_view dn) {
      const std::string filter = ldap_filter(pattern, "ada", dn);
      return filter != ldap_filter(pattern, "eva", "") && connection.takes_filter(filter);
    };
    if (!is_filter(settings.user_filter, "")) {
      return Error{Code::usage, "--ldap-user-filter " + settings.user_filter +
                                    " is no filter with {user}, such as (uid={user})"};
    }
    if (!is_filter(settings.group_filter, "cn=ada")) {
      return Error{Code::usage, "--ldap-group-filter " + settings.group_filter +
                                    " is no filter with {dn} or {user}, such as (member={dn})"};
    }
  }
  return std::shared_ptr<PasswordDirectory>(std::make_shared<LdapDirectory>(std::move(settings)));
}

}  // namespace dfs::lock
