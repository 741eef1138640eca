#include "actors/gateway/http/port.h"

#include <netdb.h>
#include <netinet/in.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <numeric>

#include "broker/local_line.h"

namespace dfs::gateway {

namespace {

constexpr int kAcceptsMax = 16;  // before others in the poll loop have their turn

using AddressInfo = std::unique_ptr<addrinfo, decltype(&freeaddrinfo)>;

// Null if `listen` is not HOST:PORT.
AddressInfo address_to_bind(const std::string& listen) {
  addrinfo* found = nullptr;
  const size_t colon = listen.rfind(':');
  if (colon != std::string::npos && colon != 0 && colon + 1 != listen.size()) {
    std::string host = listen.substr(0, colon);
    if (host.starts_with('[') && host.ends_with(']')) host = host.substr(1, host.size() - 2);
    addrinfo wanted{};
    wanted.ai_flags = AI_PASSIVE;
    wanted.ai_socktype = SOCK_STREAM;
    if (getaddrinfo(host.c_str(), listen.c_str() + colon + 1, &wanted, &found) != 0)
      found = nullptr;
  }
  return {found, &freeaddrinfo};
}

bool listens_at(int socket, const addrinfo& address) {
  const auto turn_on = [socket](int level, int option) {
    const int on = 1;
    return ::setsockopt(socket, level, option, &on, sizeof on) == 0;
  };
  return turn_on(SOL_SOCKET, SO_REUSEADDR) &&
         (address.ai_family != AF_INET6 || turn_on(IPPROTO_IPV6, IPV6_V6ONLY)) &&
         ::bind(socket, address.ai_addr, address.ai_addrlen) == 0 &&
         ::listen(socket, SOMAXCONN) == 0;
}

// The port has the same place in the addresses of IPv4 and IPv6.
uint16_t bound_port(int socket) {
  sockaddr_in6 address{};
  socklen_t size = sizeof address;
  (void)::getsockname(socket, reinterpret_cast<sockaddr*>(&address), &size);
  return ntohs(address.sin6_port);
}

}  // namespace

// Counts one connection. The actor that has the connection destroys it.
class HttpPort::Seat {
 public:
  Seat(std::shared_ptr<Counts> open, size_t actor, Traffic& traffic)
      : open_(std::move(open)), actor_(actor), traffic_(traffic) {
    ++(*open_)[actor_];
    ++traffic_.connections;
  }
  ~Seat() {
    --(*open_)[actor_];
    --traffic_.connections;
  }
  Seat(const Seat&) = delete;
  Seat& operator=(const Seat&) = delete;

 private:
  const std::shared_ptr<Counts> open_;
  const size_t actor_;
  Traffic& traffic_;
};

HttpPort::HttpPort(Bus& bus, Watching& watching, Traffic& traffic, size_t actors,
                   uint32_t connections_max, HandOver hand_over)
    : bus_(bus),
      watching_(watching),
      traffic_(traffic),
      connections_max_(connections_max),
      hand_over_(std::move(hand_over)),
      open_(std::make_shared<Counts>(actors)) {}

Result<void> HttpPort::open(const std::string& listen) {
  const AddressInfo address = address_to_bind(listen);
  if (!address) return {Code::usage, "`" + listen + "` is not HOST:PORT of this machine"};
  socket_ = ::socket(address->ai_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
  if (socket_ < 0 || !listens_at(socket_, *address)) {
    const std::string why = std::strerror(errno);
    if (socket_ >= 0) ::close(std::exchange(socket_, -1));
    return {Code::unavailable, "cannot serve HTTP on " + listen + ": " + why};
  }
  number_ = bound_port(socket_);
  address_ = listen.substr(0, listen.rfind(':') + 1) + std::to_string(number_);
  watch();
  return {};
}

void HttpPort::close() {
  if (socket_ < 0) return;
  bus_.cancel(timer_);
  watching_.unwatch(socket_);
  ::close(std::exchange(socket_, -1));
}

bool HttpPort::is_exposed() const {
  sockaddr_in6 address{};
  socklen_t size = sizeof address;
  if (::getsockname(socket_, reinterpret_cast<sockaddr*>(&address), &size) != 0) return false;
  if (address.sin6_family == AF_INET6) return !IN6_IS_ADDR_LOOPBACK(&address.sin6_addr);
  sockaddr_in of_ipv4{};
  std::memcpy(&of_ipv4, &address, sizeof of_ipv4);
  return ntohl(of_ipv4.sin_addr.s_addr) >> 24 != IN_LOOPBACKNET;
}

void HttpPort::watch() {
  watching_.watch(socket_, [this] { accept_waiting(); });
}

void HttpPort::pause() {
  watching_.unwatch(socket_);
  timer_ = bus_.after(kFullPause, [this] { watch(); });
}

void HttpPort::note_wait(std::string why) {
  if (bus_.now() - std::exchange(last_wait_, bus_.now()) > kOverloadAfter) waited_ = {};
  waited_ += kFullPause;
  why_waiting_ = std::move(why);
}

std::string HttpPort::overload() const {
  if (waited_ < kOverloadAfter || bus_.now() - last_wait_ > kOverloadAfter) return {};
  return "port " + std::to_string(number_) + " " + why_waiting_;
}

void HttpPort::accept_waiting() {
  for (int i = 0; i < kAcceptsMax; ++i) {
    if (std::accumulate(open_->begin(), open_->end(), uint64_t{0}) >= connections_max_) {
      // Only in the first round is it sure that somebody waits.
      if (i == 0) note_wait("has all that the setting connections-max allows");
      if (i == 0) occupancy_->make_room(bus_.now());
      return pause();
    }
    if (accept_one()) continue;
    // The process may be out of descriptors. The socket stays readable then.
    const int error = errno;
    if (error == EAGAIN || error == ECONNABORTED || error == EINTR) return;
    note_wait(std::string("cannot accept them: ") + std::strerror(error));
    occupancy_->make_room(bus_.now());
    return pause();
  }
}

bool HttpPort::accept_one() {
  sockaddr_storage address{};
  socklen_t size = sizeof address;
  const int accepted = ::accept4(socket_, reinterpret_cast<sockaddr*>(&address), &size,
                                 SOCK_NONBLOCK | SOCK_CLOEXEC);
  if (accepted < 0) return false;
  send_unpaced_if_local(accepted);
  const auto actor =
      static_cast<size_t>(std::min_element(open_->begin(), open_->end()) - open_->begin());
  auto seat = std::make_shared<const Seat>(open_, actor, traffic_);
  hand_over_(actor,
             std::make_shared<HttpConnection>(accepted, address, std::move(seat), occupancy_));
  return true;
}

}  // namespace dfs::gateway
