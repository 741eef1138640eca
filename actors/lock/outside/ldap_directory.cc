#include "actors/lock/outside/ldap_directory.h"

#include <fcntl.h>
#include <ldap.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <condition_variable>
#include <mutex>
#include <optional>
#include <thread>

#include "messages/encoding/hex.h"
#include "messages/reasons.h"
#include "messages/users.h"

namespace dfs::lock {

namespace {

constexpr size_t kLdapServersMax = 3;
constexpr int kLdapGroupsMax = 1000;
constexpr const char* kSystemAuthorities = "/etc/ssl/certs/ca-certificates.crt";

struct LdapName {
  std::string normal;  // equal for two spellings of one DN
  std::string first;   // the value of its first part: "staff" of "cn=staff,dc=example"
};

std::optional<LdapName> parse_ldap_name(const std::string& text) {
  LDAPDN parts = nullptr;
  if (ldap_str2dn(text.c_str(), &parts, LDAP_DN_FORMAT_LDAP) != LDAP_SUCCESS || parts == nullptr) {
    return std::nullopt;
  }
  LdapName name;
  const berval& first = parts[0][0]->la_value;
  if (first.bv_len > 0) name.first.assign(first.bv_val, first.bv_len);
  char* normal = nullptr;
  ldap_dn2str(parts, &normal, LDAP_DN_FORMAT_LDAPV3);
  if (normal != nullptr) name.normal = folded_name(normal);
  ldap_memfree(normal);
  ldap_dnfree(parts);
  return name;
}

// Shuts the socket of a connection down when its time is over. The timeouts of libldap cover
// neither the handshake of TLS nor half a message.
class SocketWatch {
 public:
  explicit SocketWatch(std::chrono::nanoseconds time) : thread_([this, time] { watch(time); }) {}
  ~SocketWatch() {
    {
      const std::lock_guard guard(mutex_);
      ended_ = true;
    }
    changed_.notify_one();
    thread_.join();
    if (socket_ >= 0) close(socket_);
  }
  SocketWatch(const SocketWatch&) = delete;
  SocketWatch& operator=(const SocketWatch&) = delete;

  void take(int socket) {
    const std::lock_guard guard(mutex_);
    if (socket_ >= 0) close(socket_);
    socket_ = fcntl(socket, F_DUPFD_CLOEXEC, 0);
    if (over_) shutdown(socket_, SHUT_RDWR);
  }
  bool is_over() const { return over_; }

 private:
  void watch(std::chrono::nanoseconds time) {
    std::unique_lock guard(mutex_);
    if (changed_.wait_for(guard, time, [this] { return ended_; })) return;
    over_ = true;
    if (socket_ >= 0) shutdown(socket_, SHUT_RDWR);
  }

  std::mutex mutex_;
  std::condition_variable changed_;
  int socket_ = -1;
  bool ended_ = false;
  std::atomic<bool> over_ = false;
  std::thread thread_;  // last: it uses all of the above
};

struct LdapEntry {
  std::string dn;
  std::vector<std::string> names;   // the values of the name attribute
  std::vector<std::string> groups;  // those of memberOf
};

// One connection, for one log-in. Its errors are `unavailable`.
class LdapConnection {
 public:
  explicit LdapConnection(const LdapSettings& settings)
      : settings_(settings), watch_(settings.timeout) {}
  ~LdapConnection() {
    if (ldap_ != nullptr) ldap_unbind_ext_s(ldap_, nullptr, nullptr);
  }
  LdapConnection(const LdapConnection&) = delete;
  LdapConnection& operator=(const LdapConnection&) = delete;

  // Sets the options. It does not connect yet.
  Result<void> prepare(const std::string& url) {
    DFS_CHECK(checked("the address", ldap_initialize(&ldap_, url.c_str())));
    const int version = LDAP_VERSION3;
    const auto us = settings_.timeout / std::chrono::microseconds(1);
    const timeval timeout{us / 1'000'000, us % 1'000'000};
    const bool plain = set(LDAP_OPT_PROTOCOL_VERSION, &version) &&
                       set(LDAP_OPT_REFERRALS, LDAP_OPT_OFF) &&
                       set(LDAP_OPT_RESTART, LDAP_OPT_ON) &&
                       set(LDAP_OPT_NETWORK_TIMEOUT, &timeout) && set(LDAP_OPT_CONNECT_CB, &hooks_);
    if (!plain) return {Code::unavailable, "libldap refuses an option"};
    starts_tls_ = settings_.starttls && !ldap_is_ldaps_url(url.c_str());
    if (!starts_tls_ && !ldap_is_ldaps_url(url.c_str())) return {};
    const int demand = LDAP_OPT_X_TLS_DEMAND;
    const int as_server = 0;
    const std::string file =
        settings_.authorities.empty() ? kSystemAuthorities : settings_.authorities;
    if (set(LDAP_OPT_X_TLS_REQUIRE_CERT, &demand) && set(LDAP_OPT_X_TLS_CACERTFILE, file.c_str()) &&
        set(LDAP_OPT_X_TLS_NEWCTX, &as_server)) {
      return {};
    }
    return {Code::unavailable, "libldap cannot read the certificates in " + file};
  }

  Result<void> open(const std::string& url) {
    DFS_CHECK(prepare(url));
    const int connected = ldap_connect(ldap_);
    if (connected != LDAP_SUCCESS && reached_ && !watch_.is_over()) return no_tls();
    DFS_CHECK(checked("the connection", connected));
    const int started = starts_tls_ ? ldap_start_tls_s(ldap_, nullptr, nullptr) : LDAP_SUCCESS;
    if (started == LDAP_CONNECT_ERROR && !watch_.is_over()) return no_tls();
    DFS_CHECK(checked("StartTLS (ldap-starttls)", started));
    if (settings_.bind_dn.empty()) return {};
    return checked("the log-in of ldap-bind-dn", bind(settings_.bind_dn, settings_.bind_password));
  }

  // Whether the password is that of `dn`. From then on the connection acts as that entry.
  Result<bool> accepts(const std::string& dn, const std::string& password) {
    const int status = bind(dn, password);
    // Servers report a locked or disabled account in several ways.
    for (const int refusal : {LDAP_INVALID_CREDENTIALS, LDAP_INAPPROPRIATE_AUTH,
                              LDAP_CONSTRAINT_VIOLATION, LDAP_UNWILLING_TO_PERFORM}) {
      if (status == refusal) return false;
    }
    DFS_CHECK(checked("the check of the password", status));
    return true;
  }

  // `too_large` if more than `most` entries fit.
  Result<std::vector<LdapEntry>> search(const std::string& base, const std::string& filter,
                                        int most, const char* what) {
    std::string name = settings_.name_attribute;
    std::string member_of = "memberOf";
    char* attributes[] = {name.data(), member_of.data(), nullptr};
    LDAPMessage* answer = nullptr;
    const int status = ldap_search_ext_s(ldap_, base.c_str(), LDAP_SCOPE_SUBTREE, filter.c_str(),
                                         attributes, 0, nullptr, nullptr, nullptr, most, &answer);
    const std::unique_ptr<LDAPMessage, int (*)(LDAPMessage*)> owned(answer, ldap_msgfree);
    if (status == LDAP_SIZELIMIT_EXCEEDED) return Error{Code::too_large, what};
    DFS_CHECK(checked(what, status));
    std::vector<LdapEntry> entries;
    for (LDAPMessage* entry = ldap_first_entry(ldap_, answer); entry != nullptr;
         entry = ldap_next_entry(ldap_, entry)) {
      char* const dn = ldap_get_dn(ldap_, entry);
      entries.push_back({dn == nullptr ? "" : dn, values(entry, name), values(entry, member_of)});
      ldap_memfree(dn);
    }
    return entries;
  }

  bool takes_filter(const std::string& filter) {
    berval encoded{};
    std::string text = filter;
    const int status = ldap_create_assertion_control_value(ldap_, text.data(), &encoded);
    ldap_memfree(encoded.bv_val);
    return status == LDAP_SUCCESS && filter.starts_with('(');
  }

 private:
  static int on_connect(LDAP*, Sockbuf* buffer, LDAPURLDesc*, sockaddr*, ldap_conncb* hooks) {
    auto* const self = static_cast<LdapConnection*>(hooks->lc_arg);
    int socket = -1;
    ber_sockbuf_ctrl(buffer, LBER_SB_OPT_GET_FD, &socket);
    self->watch_.take(socket);
    self->reached_ = true;
    return 0;
  }
  static void on_close(LDAP*, Sockbuf*, ldap_conncb*) {}
  static Error no_tls() {
    return {Code::unavailable,
            "TLS failed; check the name in the server's certificate, and ldap-ca-file"};
  }

  bool set(int option, const void* value) {
    return ldap_set_option(ldap_, option, value) == LDAP_OPT_SUCCESS;
  }

  Result<void> checked(const std::string& what, int status) const {
    if (status == LDAP_SUCCESS) return {};
    if (watch_.is_over()) return {Code::unavailable, "it did not answer in time"};
    return {Code::unavailable, what + " failed: " + ldap_err2string(status)};
  }

  int bind(const std::string& dn, std::string password) {
    berval secret{password.size(), password.data()};
    return ldap_sasl_bind_s(ldap_, dn.c_str(), LDAP_SASL_SIMPLE, &secret, nullptr, nullptr,
                            nullptr);
  }

  std::vector<std::string> values(LDAPMessage* entry, const std::string& attribute) {
    std::vector<std::string> found;
    berval** const list = ldap_get_values_len(ldap_, entry, attribute.c_str());
    for (berval** value = list; value != nullptr && *value != nullptr; ++value) {
      found.emplace_back((*value)->bv_val, (*value)->bv_len);
    }
    ldap_value_free_len(list);
    return found;
  }

  const LdapSettings& settings_;
  SocketWatch watch_;
  ldap_conncb hooks_{on_connect, on_close, this};
  LDAP* ldap_ = nullptr;
  bool starts_tls_ = false;
  bool reached_ = false;
};

class LdapDirectory : public PasswordDirectory {
 public:
  explicit LdapDirectory(LdapSettings settings) : settings_(std::move(settings)) {}

  Vouched check(const std::string& user, const std::string& password) override {
    // A server takes a bind without a password as anonymous, and says yes (RFC 4513, 5.1.2).
    // Some servers end a password at its first NUL.
    if (password.empty() || password.find('\0') != password.npos) return not_accepted();
    std::string failures;
    const size_t first = next_server_;
    for (size_t i = 0; i < settings_.urls.size(); ++i) {
      const size_t server = (first + i) % settings_.urls.size();
      Vouched person = check_at(settings_.urls[server], user, password);
      if (person.code() != Code::unavailable) return person;
      next_server_ = (server + 1) % settings_.urls.size();
      failures += (i == 0 ? "" : "; ") + settings_.urls[server] + ": " + person.error().text;
    }
    return outside_refusal(reason::kProviderAway, "the heads cannot ask the directory server (" +
                                                      failures + "); try again later");
  }

 private:
  static Error not_accepted() { return outside_refusal(reason::kPassword, "wrong password"); }

  Vouched check_at(const std::string& url, const std::string& user, const std::string& password) {
    LdapConnection connection(settings_);
    DFS_CHECK(connection.open(url));
    const auto found =
        connection.search(settings_.user_base, ldap_filter(settings_.user_filter, user, ""), 2,
                          "the search in ldap-user-base");
    if (found.code() == Code::unavailable) return found.error();
    if (!found || found->size() != 1 || found->front().dn.empty()) return not_accepted();
    const LdapEntry& entry = found->front();
    // With several names, each log-in must choose the same one.
    const std::string name = entry.names.empty() ? "" : std::ranges::min(entry.names);
    // The groups come first, because the user may lack the right to read them.
    const Result<std::vector<std::string>> groups = groups_of(connection, entry, name);
    if (groups.code() == Code::unavailable) return groups.error();
    DFS_VALUE(const bool right, connection.accepts(entry.dn, password));
    if (!right) return not_accepted();
    if (name.empty()) {
      return outside_refusal(reason::kIdentity, "your entry in the directory has no " +
                                                    settings_.name_attribute +
                                                    "; ask an administrator");
    }
    if (groups) return person_of(name, *groups);
    return outside_refusal(reason::kIdentity,
                           "you are in too many groups of the directory; ask an administrator");
  }

  // Their DNs.
  Result<std::vector<std::string>> groups_of(LdapConnection& connection, const LdapEntry& entry,
                                             const std::string& name) const {
    if (settings_.group_base.empty() || name.empty()) return entry.groups;
    DFS_VALUE(
        const std::vector<LdapEntry> found,
        connection.search(settings_.group_base, ldap_filter(settings_.group_filter, name, entry.dn),
                          kLdapGroupsMax, "the search in ldap-group-base"));
    std::vector<std::string> dns;
    dns.reserve(found.size());
    for (const LdapEntry& group : found) dns.push_back(group.dn);
    return dns;
  }

  Vouched person_of(const std::string& name, const std::vector<std::string>& groups) const {
    const auto admins = parse_ldap_name(settings_.admin_group);
    const auto users = parse_ldap_name(settings_.user_group);
    Person person{name};
    bool welcome = !users;
    for (const std::string& dn : groups) {
      const auto group = parse_ldap_name(dn);
      if (!group) continue;
      person.groups.push_back(group->first);
      person.admin |= admins && group->normal == admins->normal;
      welcome |= users && group->normal == users->normal;
    }
    if (welcome || person.admin) return person;
    return outside_refusal(reason::kIdentity, "only members of the group " + users->first +
                                                  " may log in here; ask an administrator");
  }

  const LdapSettings settings_;
  std::atomic<size_t> next_server_ = 0;
};

Result<void> check_ldap_url(const std::string& url) {
  LDAPURLDesc* parts = nullptr;
  bool good = ldap_url_parse(url.c_str(), &parts) == LDAP_URL_SUCCESS;
  good = good && parts->lud_host != nullptr && *parts->lud_host != '\0' && parts->lud_port > 0 &&
         parts->lud_port < 65'536 && (parts->lud_dn == nullptr || *parts->lud_dn == '\0');
  ldap_free_urldesc(parts);
  const bool known = url.starts_with("ldap://") || url.starts_with("ldaps://");
  if (good && known && url.find(' ') == url.npos) return {};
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
  if (settings.name_attribute.empty()) return {Code::usage, "--ldap-name-attribute is empty"};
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
      filter += kSpecial.find(c) == kSpecial.npos ? byte : "\\" + to_hex(byte);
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
