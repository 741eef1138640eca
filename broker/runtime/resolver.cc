#include "broker/runtime/resolver.h"

#include <arpa/inet.h>
#include <netdb.h>
#include <poll.h>
#include <sys/eventfd.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <chrono>
#include <cstring>
#include <set>
#include <string_view>
#include <thread>
#include <utility>

namespace dfs {

namespace {

constexpr std::string_view kTcp = "tcp://";
// The next address is tried beside the last after so long (RFC 8305), and none is waited for longer
// than the other.
constexpr int kNextAddressMs = 250;
constexpr auto kAnyAnswer = std::chrono::seconds(3);

struct Socket {
  int number = -1;
  explicit Socket(int file) : number(file) {}
  Socket(Socket&& other) noexcept : number(std::exchange(other.number, -1)) {}
  Socket& operator=(Socket&&) = delete;
  ~Socket() {
    if (number >= 0) (void)::close(number);
  }
};

using Addresses = std::unique_ptr<addrinfo, decltype(&::freeaddrinfo)>;

Result<Addresses> look_up(const HostPort& place, int flags) {
  addrinfo hints{};
  hints.ai_socktype = SOCK_STREAM;
  hints.ai_flags = flags;
  addrinfo* found = nullptr;
  const int error = ::getaddrinfo(place.host.c_str(), place.port.c_str(), &hints, &found);
  if (error == 0) return Addresses(found, &::freeaddrinfo);
  return Error{Code::unavailable,
               "the name of the host `" + place.host + "` is not found: " + ::gai_strerror(error)};
}

// Begins a connection; of a number none is needed when that failed at once.
Socket begin_connection(const std::string& endpoint) {
  const auto found = look_up(HostPort::of(endpoint), AI_NUMERICHOST | AI_NUMERICSERV);
  if (!found) return Socket(-1);
  const addrinfo& address = **found;
  Socket file(::socket(address.ai_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
  if (file.number < 0) return file;
  const int done = ::connect(file.number, address.ai_addr, address.ai_addrlen);
  if (done != 0 && errno != EINPROGRESS) return Socket(-1);
  return file;
}

bool is_connected(int file) {
  int error = 0;
  socklen_t size = sizeof error;
  return ::getsockopt(file, SOL_SOCKET, SO_ERROR, &error, &size) == 0 && error == 0;
}

}  // namespace

HostPort HostPort::of(const std::string& endpoint) {
  if (!endpoint.starts_with(kTcp)) return {};
  const std::string rest = endpoint.substr(kTcp.size());
  const size_t colon = rest.rfind(':');
  if (colon == std::string::npos || colon == 0) return {};
  HostPort place{rest.substr(0, colon), rest.substr(colon + 1)};
  if (place.host.starts_with('[') && place.host.ends_with(']')) {
    place.host = place.host.substr(1, place.host.size() - 2);
  } else if (place.host.contains(':')) {
    return {};  // where the address ends, and the port begins, nobody can tell
  }
  return place;
}

std::string HostPort::endpoint() const {
  const bool brackets = host.contains(':');
  return std::string(kTcp) + (brackets ? "[" + host + "]" : host) + ":" + port;
}

bool is_ipv6(const std::string& endpoint) {
  return HostPort::of(endpoint).host.contains(':');
}

bool is_loopback(const std::string& endpoint) {
  const std::string host = HostPort::of(endpoint).host;
  return host.starts_with("127.") || host.starts_with("::ffff:127.") || host == "::1";
}

bool is_numeric(const std::string& endpoint) {
  const HostPort place = HostPort::of(endpoint);
  in_addr four{};
  return place.host.empty() || place.host == "*" || is_ipv6(endpoint) ||
         ::inet_pton(AF_INET, place.host.c_str(), &four) == 1;
}

Result<std::vector<std::string>> numbers_of(const std::string& endpoint) {
  if (is_numeric(endpoint)) return std::vector<std::string>{endpoint};
  HostPort place = HostPort::of(endpoint);
  const std::string port = std::exchange(place.port, "0");  // which may be "*"
  const auto found = look_up(place, 0);
  if (!found) return found.error();
  std::vector<std::string> numbers;
  for (const addrinfo* at = found->get(); at != nullptr; at = at->ai_next) {
    std::array<char, NI_MAXHOST> host{};
    if (::getnameinfo(at->ai_addr, at->ai_addrlen, host.data(), host.size(), nullptr, 0,
                      NI_NUMERICHOST) != 0) {
      continue;
    }
    const std::string number = HostPort{host.data(), port}.endpoint();
    if (!std::ranges::contains(numbers, number)) {
      numbers.push_back(number);
    }
  }
  if (!numbers.empty()) return numbers;
  return Error{Code::unavailable, "the host `" + place.host + "` has no address"};
}

std::string first_that_answers(const std::vector<std::string>& endpoints) {
  if (endpoints.size() == 1) return endpoints.front();
  std::vector<Socket> files;
  const auto end = std::chrono::steady_clock::now() + kAnyAnswer;
  while (std::chrono::steady_clock::now() < end) {
    if (files.size() < endpoints.size()) {
      files.push_back(begin_connection(endpoints[files.size()]));
    }
    std::vector<pollfd> waiting;
    for (const Socket& file : files) waiting.push_back({file.number, POLLOUT, 0});
    const bool all_begun = files.size() == endpoints.size();
    const bool any = std::any_of(files.begin(), files.end(),
                                 [](const Socket& file) { return file.number >= 0; });
    if (!any && all_begun) break;
    if (any && ::poll(waiting.data(), waiting.size(), kNextAddressMs) <= 0) continue;
    for (size_t i = 0; i < files.size(); ++i) {
      if (waiting[i].fd < 0 || waiting[i].revents == 0) continue;
      if (is_connected(waiting[i].fd)) return endpoints[i];
      (void)::close(std::exchange(files[i].number, -1));
    }
  }
  return endpoints.front();
}

struct Resolver::Shared {
  const int ready = ::eventfd(0, EFD_NONBLOCK | EFD_CLOEXEC);
  std::mutex mutex;  // guards what follows
  std::set<std::string> asked;
  std::vector<Found> found;

  ~Shared() { (void)::close(ready); }
};

Resolver::Resolver() : shared_(std::make_shared<Shared>()) {}
Resolver::~Resolver() = default;

bool Resolver::ask(const std::string& endpoint) {
  {
    const std::lock_guard lock(shared_->mutex);
    if (!shared_->asked.insert(endpoint).second) return false;
  }
  // Nobody can end a look-up, so nobody waits for the thread.
  std::thread([shared = shared_, endpoint] {
    const auto numbers = numbers_of(endpoint);
    Found found{endpoint, numbers ? Result<std::string>(first_that_answers(*numbers))
                                  : Result<std::string>(numbers.error())};
    const std::lock_guard lock(shared->mutex);
    shared->asked.erase(endpoint);
    shared->found.push_back(std::move(found));
    const uint64_t one = 1;
    (void)!::write(shared->ready, &one, sizeof one);
  }).detach();
  return true;
}

int Resolver::descriptor() const {
  return shared_->ready;
}

std::vector<Resolver::Found> Resolver::take() {
  uint64_t count = 0;
  (void)!::read(shared_->ready, &count, sizeof count);
  const std::lock_guard lock(shared_->mutex);
  return std::exchange(shared_->found, {});
}

}  // namespace dfs
