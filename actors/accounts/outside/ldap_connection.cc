#include "actors/accounts/outside/ldap_connection.h"

#include <fcntl.h>
#include <ldap.h>
#include <netdb.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <openldap.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <condition_variable>
#include <cstring>
#include <mutex>
#include <thread>

#include "actors/common/system_authorities.h"

namespace dfs::lock {

namespace {

constexpr size_t kAddressesMax = 8;
constexpr std::string_view kRange = ";range=";

using LdapAnswer = std::unique_ptr<LDAPMessage, int (*)(LDAPMessage*)>;

Error too_slow() {
  return {Code::unavailable, "it did not answer in time"};
}

Error no_tls() {
  return {Code::unavailable,
          "TLS failed; check the name in the server's certificate, and ldap-ca-file"};
}

// The caller closes the socket.
Result<int> connect_within(const LdapAddress& address, std::chrono::nanoseconds patience) {
  sockaddr_storage target{};
  std::memcpy(&target, address.data(), address.size());
  const int line = socket(target.ss_family, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
  const auto size = static_cast<socklen_t>(address.size());
  const bool at_once = line >= 0 && connect(line, reinterpret_cast<sockaddr*>(&target), size) == 0;
  int failure = at_once ? 0 : errno;
  if (failure == EINPROGRESS) {
    pollfd watched{line, POLLOUT, 0};
    const auto ms =
        static_cast<int>(std::chrono::ceil<std::chrono::milliseconds>(patience).count());
    socklen_t length = sizeof failure;
    failure = ETIMEDOUT;
    if (TEMP_FAILURE_RETRY(poll(&watched, 1, ms)) == 1) {
      getsockopt(line, SOL_SOCKET, SO_ERROR, &failure, &length);
    }
  }
  if (failure == 0) {
    const int on = 1;
    setsockopt(line, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
    fcntl(line, F_SETFL, 0);
    return line;
  }
  if (line >= 0) close(line);
  if (failure == ETIMEDOUT) return too_slow();
  return Error{Code::unavailable,
               std::string("the connection failed: ") + ldap_err2string(LDAP_SERVER_DOWN)};
}

LdapEntry read_entry(LDAP* line, LDAPMessage* message) {
  char* const dn = ldap_get_dn(line, message);
  LdapEntry entry{dn == nullptr ? "" : dn};
  ldap_memfree(dn);
  BerElement* place = nullptr;
  for (char* name = ldap_first_attribute(line, message, &place); name != nullptr;
       name = ldap_next_attribute(line, message, place)) {
    std::vector<std::string>& values = entry.values[folded_name(name)];
    berval** const list = ldap_get_values_len(line, message, name);
    for (berval** value = list; value != nullptr && *value != nullptr; ++value) {
      values.emplace_back((*value)->bv_val, (*value)->bv_len);
    }
    ldap_value_free_len(list);
    ldap_memfree(name);
  }
  ber_free(place, 0);
  return entry;
}

// Servers say it with the control of password policies, or with the older one of Netscape.
bool demands_a_change(LDAP* line, LDAPControl** controls) {
  if (ldap_control_find(LDAP_CONTROL_X_PASSWORD_EXPIRED, controls, nullptr) != nullptr) return true;
  LDAPControl* const policy =
      ldap_control_find(LDAP_CONTROL_PASSWORDPOLICYRESPONSE, controls, nullptr);
  LDAPPasswordPolicyError verdict = PP_noError;
  if (policy != nullptr)
    ldap_parse_passwordpolicy_control(line, policy, nullptr, nullptr, &verdict);
  return verdict == PP_changeAfterReset || verdict == PP_passwordExpired;
}

}  // namespace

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

Result<std::vector<LdapAddress>> addresses_of(const std::string& url) {
  LDAPURLDesc* parts = nullptr;
  if (ldap_url_parse(url.c_str(), &parts) != LDAP_URL_SUCCESS) {
    return Error{Code::unavailable, "libldap cannot read the address"};
  }
  addrinfo hints{};
  hints.ai_socktype = SOCK_STREAM;
  addrinfo* found = nullptr;
  const int status =
      getaddrinfo(parts->lud_host, std::to_string(parts->lud_port).c_str(), &hints, &found);
  ldap_free_urldesc(parts);
  if (status != 0) {
    return Error{Code::unavailable,
                 std::string("its name has no address: ") + gai_strerror(status)};
  }
  std::vector<LdapAddress> addresses;
  for (addrinfo* each = found; each != nullptr; each = each->ai_next) {
    const LdapAddress address(reinterpret_cast<const char*>(each->ai_addr), each->ai_addrlen);
    const bool is_new = !std::ranges::contains(addresses, address);
    if (is_new && addresses.size() < kAddressesMax) addresses.push_back(address);
  }
  freeaddrinfo(found);
  return addresses;
}

std::vector<std::string> LdapEntry::all(const std::string& attribute) const {
  const auto found = values.find(folded_name(attribute));
  return found == values.end() ? std::vector<std::string>() : found->second;
}

std::string LdapEntry::first(const std::string& attribute) const {
  const auto found = values.find(folded_name(attribute));
  return found == values.end() || found->second.empty() ? "" : found->second.front();
}

// Shuts the socket of a connection down when its time is over. The timeouts of libldap cover
// neither the handshake of TLS nor half a message.
class LdapConnection::SocketWatch {
 public:
  explicit SocketWatch(std::chrono::nanoseconds time)
      : time_(time), end_(std::chrono::steady_clock::now() + time), thread_([this] { watch(); }) {}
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
    socket_ = fcntl(socket, F_DUPFD_CLOEXEC, 0);
    if (over_) shutdown(socket_, SHUT_RDWR);
  }
  void restart() {
    const std::lock_guard guard(mutex_);
    end_ = std::chrono::steady_clock::now() + time_;
  }
  bool is_over() const { return over_; }

 private:
  void watch() {
    std::unique_lock guard(mutex_);
    for (auto end = end_; std::chrono::steady_clock::now() < end; end = end_) {
      if (changed_.wait_until(guard, end, [this] { return ended_; })) return;
    }
    over_ = true;
    if (socket_ >= 0) shutdown(socket_, SHUT_RDWR);
  }

  const std::chrono::nanoseconds time_;
  std::mutex mutex_;
  std::condition_variable changed_;
  std::chrono::steady_clock::time_point end_;
  int socket_ = -1;
  bool ended_ = false;
  std::atomic<bool> over_ = false;
  std::thread thread_;  // last: it uses all of the above
};

LdapConnection::LdapConnection(const LdapSettings& settings)
    : settings_(settings), watch_(std::make_unique<SocketWatch>(settings.timeout)) {}

LdapConnection::~LdapConnection() {
  if (ldap_ != nullptr) ldap_unbind_ext_s(ldap_, nullptr, nullptr);
}

void LdapConnection::restart_clock() {
  watch_->restart();
}

Result<void> LdapConnection::checked(const std::string& what, int status) const {
  if (status == LDAP_SUCCESS) return {};
  if (watch_->is_over()) return too_slow();
  return {Code::unavailable, what + " failed: " + ldap_err2string(status)};
}

Result<void> LdapConnection::set_options(const std::string& url) {
  const auto set = [this](int option, const void* value) {
    return ldap_set_option(ldap_, option, value) == LDAP_OPT_SUCCESS;
  };
  const int version = LDAP_VERSION3;
  const bool plain = set(LDAP_OPT_PROTOCOL_VERSION, &version) &&
                     set(LDAP_OPT_REFERRALS, LDAP_OPT_OFF) && set(LDAP_OPT_RESTART, LDAP_OPT_ON);
  if (!plain) return {Code::unavailable, "libldap refuses an option"};
  if (!settings_.starttls && !ldap_is_ldaps_url(url.c_str())) return {};
  const int demand = LDAP_OPT_X_TLS_DEMAND;
  const int as_server = 0;
  const std::string file =
      settings_.authorities.empty() ? system_authorities() : settings_.authorities;
  if (set(LDAP_OPT_X_TLS_REQUIRE_CERT, &demand) && set(LDAP_OPT_X_TLS_CACERTFILE, file.c_str()) &&
      set(LDAP_OPT_X_TLS_NEWCTX, &as_server)) {
    return {};
  }
  return {Code::unavailable, "libldap cannot read the certificates in " + file};
}

Result<void> LdapConnection::prepare(const std::string& url) {
  DFS_CHECK(checked("the address", ldap_initialize(&ldap_, url.c_str())));
  return set_options(url);
}

// libldap checks the certificate against the name in `url`.
Result<void> LdapConnection::open(const std::string& url, const LdapAddress& address,
                                  std::chrono::nanoseconds patience) {
  DFS_VALUE(const int line, connect_within(address, patience));
  watch_->take(line);
  DFS_CHECK(checked("the connection", ldap_init_fd(line, LDAP_PROTO_TCP, url.c_str(), &ldap_)));
  DFS_CHECK(set_options(url));
  if (ldap_is_ldaps_url(url.c_str())) {
    if (ldap_install_tls(ldap_) != LDAP_SUCCESS) return watch_->is_over() ? too_slow() : no_tls();
  } else if (settings_.starttls) {
    const int started = ldap_start_tls_s(ldap_, nullptr, nullptr);
    if (started == LDAP_CONNECT_ERROR && !watch_->is_over()) return no_tls();
    DFS_CHECK(checked("StartTLS (ldap-starttls)", started));
  }
  if (settings_.bind_dn.empty()) return {};
  std::string password = settings_.bind_password;
  berval secret{password.size(), password.data()};
  return checked("the log-in of ldap-bind-dn",
                 ldap_sasl_bind_s(ldap_, settings_.bind_dn.c_str(), LDAP_SASL_SIMPLE, &secret,
                                  nullptr, nullptr, nullptr));
}

Result<PasswordVerdict> LdapConnection::try_password(const std::string& dn,
                                                     const std::string& password) {
  const std::string what = "the check of the password";
  std::string bytes = password;
  berval secret{bytes.size(), bytes.data()};
  std::string policy = LDAP_CONTROL_PASSWORDPOLICYREQUEST;
  LDAPControl control{policy.data(), {0, nullptr}, 0};
  LDAPControl* asked[] = {&control, nullptr};
  int number = 0;
  DFS_CHECK(checked(
      what, ldap_sasl_bind(ldap_, dn.c_str(), LDAP_SASL_SIMPLE, &secret, asked, nullptr, &number)));
  LDAPMessage* message = nullptr;
  const int kind = ldap_result(ldap_, number, LDAP_MSG_ALL, nullptr, &message);
  const LdapAnswer answer(message, ldap_msgfree);
  DFS_CHECK(checked(what, kind == LDAP_RES_BIND ? LDAP_SUCCESS : LDAP_SERVER_DOWN));
  int status = LDAP_OTHER;
  LDAPControl** told = nullptr;
  DFS_CHECK(checked(
      what, ldap_parse_result(ldap_, message, &status, nullptr, nullptr, nullptr, &told, 0)));
  const bool must_change = demands_a_change(ldap_, told);
  ldap_controls_free(told);
  // Servers report a locked or disabled account in several ways.
  for (const int refusal : {LDAP_INVALID_CREDENTIALS, LDAP_INAPPROPRIATE_AUTH,
                            LDAP_CONSTRAINT_VIOLATION, LDAP_UNWILLING_TO_PERFORM}) {
    if (status == refusal) return PasswordVerdict::wrong;
  }
  DFS_CHECK(checked(what, status));
  return must_change ? PasswordVerdict::only_to_change : PasswordVerdict::right;
}

Result<std::vector<LdapEntry>> LdapConnection::search_once(const LdapSearch& wanted) {
  std::vector<std::string> names = wanted.attributes;
  std::vector<char*> attributes;
  attributes.reserve(names.size() + 1);
  for (std::string& name : names) attributes.push_back(name.data());
  attributes.push_back(nullptr);
  LDAPMessage* message = nullptr;
  const int status =
      ldap_search_ext_s(ldap_, wanted.base.c_str(),
                        wanted.below ? LDAP_SCOPE_SUBTREE : LDAP_SCOPE_BASE, wanted.filter.c_str(),
                        attributes.data(), 0, nullptr, nullptr, nullptr, wanted.most, &message);
  const LdapAnswer answer(message, ldap_msgfree);
  if (Result<void> done = checked(wanted.what, status); !done) {
    Error& error = done.error();
    if (status < 0 || status == LDAP_BUSY || status == LDAP_UNAVAILABLE) return error;
    const bool missing = status == LDAP_NO_SUCH_OBJECT || status == LDAP_INSUFFICIENT_ACCESS ||
                         status == LDAP_REFERRAL;
    error.code = missing ? Code::not_found : Code::denied;
    if (status == LDAP_SIZELIMIT_EXCEEDED) error.code = Code::too_large;
    return error;
  }
  std::vector<LdapEntry> entries;
  for (LDAPMessage* entry = ldap_first_entry(ldap_, message); entry != nullptr;
       entry = ldap_next_entry(ldap_, entry)) {
    entries.push_back(read_entry(ldap_, entry));
  }
  return entries;
}

// Active Directory gives a long list in parts: "memberOf;range=0-1499", "memberOf;range=1500-*".
Result<void> LdapConnection::join_ranges(LdapEntry& entry) {
  const auto is_range = [](const auto& each) { return each.first.contains(kRange); };
  for (auto part = std::ranges::find_if(entry.values, is_range); part != entry.values.end();
       part = std::ranges::find_if(entry.values, is_range)) {
    const auto taken = entry.values.extract(part);
    const std::string name = taken.key().substr(0, taken.key().find(kRange));
    std::vector<std::string>& values = entry.values[name];
    const auto next_range = [&] {
      return name + std::string(kRange) + std::to_string(values.size());
    };
    const bool goes_on = taken.key().starts_with(next_range() + "-");
    values.insert(values.end(), taken.mapped().begin(), taken.mapped().end());
    if (goes_on && taken.key().ends_with("-*")) continue;
    entry.whole = goes_on && !taken.mapped().empty() && values.size() < size_t{kLdapItemsMax};
    if (!entry.whole) return {};
    const auto more = search_once(
        {entry.dn, "(objectClass=*)", {next_range() + "-*"}, 1, "the search of a range", false});
    if (more.code() == Code::unavailable) return more.error();
    entry.whole = more && more->size() == 1 && std::ranges::any_of(more->front().values, is_range);
    if (!entry.whole) return {};
    const auto next = std::ranges::find_if(more->front().values, is_range);
    entry.whole = next->first.starts_with(next_range() + "-");
    if (!entry.whole) return {};
    entry.values.insert(*next);
  }
  return {};
}

Result<std::vector<LdapEntry>> LdapConnection::search(const LdapSearch& wanted) {
  DFS_VALUE(std::vector<LdapEntry> entries, search_once(wanted));
  for (LdapEntry& entry : entries) DFS_CHECK(join_ranges(entry));
  return entries;
}

bool LdapConnection::takes_filter(const std::string& filter) {
  berval encoded{};
  std::string text = filter;
  const int status = ldap_create_assertion_control_value(ldap_, text.data(), &encoded);
  ldap_memfree(encoded.bv_val);
  return status == LDAP_SUCCESS && filter.starts_with('(');
}

}  // namespace dfs::lock
