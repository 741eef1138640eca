#include "cli/local/broker_doors.h"

#include <netdb.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <memory>
#include <thread>

#include "broker/runtime/resolver.h"
#include "cli/terminal/output.h"

namespace dfs::cli {

namespace {

constexpr Duration kLookAgain = std::chrono::milliseconds(200);
constexpr Duration kLook = std::chrono::seconds(5);  // over a slow line an answer takes a while

class Connection {
 public:
  explicit Connection(const addrinfo& address)
      : file_(::socket(address.ai_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0)) {
    if (file_ < 0) return;
    const int done = ::connect(file_, address.ai_addr, address.ai_addrlen);
    accepted_ = done == 0;
    pending_ = done != 0 && errno == EINPROGRESS;
  }
  ~Connection() {
    if (file_ >= 0) (void)::close(file_);
  }
  Connection(const Connection&) = delete;
  Connection& operator=(const Connection&) = delete;

  int file() const { return file_; }
  bool accepted() const { return accepted_; }
  bool pending() const { return pending_; }

  void look() {
    int error = 0;
    socklen_t size = sizeof error;
    pending_ = false;
    accepted_ = ::getsockopt(file_, SOL_SOCKET, SO_ERROR, &error, &size) == 0 && error == 0;
  }

 private:
  const int file_;
  bool accepted_ = false;
  bool pending_ = false;
};

using Connections = std::vector<std::unique_ptr<Connection>>;

void begin(const std::string& number, Connections& connections) {
  const HostPort place = HostPort::of(number);
  addrinfo hints{};
  hints.ai_socktype = SOCK_STREAM;
  hints.ai_flags = AI_NUMERICHOST;
  addrinfo* found = nullptr;
  if (::getaddrinfo(place.host.c_str(), place.port.c_str(), &hints, &found) != 0) return;
  connections.push_back(std::make_unique<Connection>(*found));
  ::freeaddrinfo(found);
}

}  // namespace

bool any_accepts(const std::vector<std::string>& endpoints, Duration longest) {
  Connections connections;
  Resolver resolver;  // a name that takes long to be found is in nobody's way
  size_t sought = 0;
  for (const std::string& endpoint : endpoints) {
    if (HostPort::of(endpoint).host.empty()) return true;
    if (is_numeric(endpoint)) {
      begin(endpoint, connections);
    } else {
      sought += resolver.ask(endpoint) ? 1 : 0;
    }
  }
  const Instant end = steady_now() + longest;
  while (true) {
    for (const Resolver::Found& found : resolver.take()) {
      --sought;
      if (found.number) begin(*found.number, connections);
    }
    std::vector<pollfd> waiting;
    if (sought > 0) waiting.push_back({resolver.descriptor(), POLLIN, 0});
    for (const auto& connection : connections) {
      if (connection->accepted()) return true;
      if (connection->pending()) waiting.push_back({connection->file(), POLLOUT, 0});
    }
    const auto left = std::chrono::ceil<std::chrono::milliseconds>(end - steady_now());
    if (waiting.empty() || left.count() <= 0) return false;
    if (::poll(waiting.data(), waiting.size(), static_cast<int>(left.count())) <= 0) continue;
    for (const pollfd& ready : waiting) {
      if (ready.revents == 0) continue;
      for (const auto& connection : connections) {
        if (connection->file() == ready.fd) connection->look();
      }
    }
  }
}

std::vector<std::string> closed_doors(const std::vector<std::string>& endpoints, Duration longest) {
  std::vector<Connections> attempts(endpoints.size());
  for (size_t i = 0; i < endpoints.size(); ++i) {
    const auto numbers =
        is_numeric(endpoints[i]) ? std::vector{endpoints[i]} : numbers_of(endpoints[i]);
    if (!numbers) continue;
    for (const std::string& number : *numbers) begin(number, attempts[i]);
  }
  const Instant end = steady_now() + longest;
  std::vector<std::string> closed;
  for (size_t i = 0; i < endpoints.size(); ++i) {
    const auto accepts = [&](const auto& connection) {
      const auto left = std::chrono::ceil<std::chrono::milliseconds>(end - steady_now()).count();
      pollfd item{connection->file(), POLLOUT, 0};
      if (connection->pending() && ::poll(&item, 1, std::max(0, static_cast<int>(left))) > 0)
        connection->look();
      return connection->accepted();
    };
    if (std::none_of(attempts[i].begin(), attempts[i].end(), accepts))
      closed.push_back(endpoints[i]);
  }
  return closed;
}

void wait_for_a_door(const std::vector<std::string>& endpoints, Duration longest,
                     const std::function<bool()>& stopped) {
  const Instant end = steady_now() + longest;
  for (Instant now = steady_now(); now < end && !stopped(); now = steady_now()) {
    if (any_accepts(endpoints, std::min<Duration>(end - now, kLook))) return;
    std::this_thread::sleep_for(std::min<Duration>(end - now, kLookAgain));
  }
}

}  // namespace dfs::cli
