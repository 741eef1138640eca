#include "actors/gateway/tls/lobby.h"

#include <sys/epoll.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstring>

namespace dfs::gateway {

Lobby::~Lobby() {
  if (poller_ < 0) return;
  bus_.cancel(timer_);
  watching_.unwatch(poller_);
  ::close(poller_);
}

Result<void> Lobby::open() {
  poller_ = ::epoll_create1(EPOLL_CLOEXEC);
  if (poller_ < 0)
    return {Code::unavailable, std::string("cannot serve HTTP: ") + std::strerror(errno)};
  watching_.watch(poller_, [this] { hear(); });
  return {};
}

void Lobby::add(std::shared_ptr<HttpConnection> connection, Admit admit) {
  const int socket = connection->descriptor();
  epoll_event wanted{EPOLLIN, {.fd = socket}};
  if (::epoll_ctl(poller_, EPOLL_CTL_ADD, socket, &wanted) != 0) return;
  guests_.emplace(socket, Guest{std::move(connection), std::move(admit), bus_.now() + patience_});
  sweep_later();
}

bool Lobby::leaves(Guest& guest) {
  constexpr char kHandshakeRecord = 22;  // RFC 8446, 5.1
  const int socket = guest.connection->descriptor();
  char first = 0;
  const ssize_t got = ::recv(socket, &first, 1, MSG_PEEK | MSG_DONTWAIT);
  if (got < 0 && (errno == EAGAIN || errno == EINTR)) return false;
  (void)::epoll_ctl(poller_, EPOLL_CTL_DEL, socket, nullptr);
  guest.has_spoken = true;
  guest.ends = bus_.now() + kCertificateAwaited;
  return got <= 0 || guest.admit(guest.connection, first == kHandshakeRecord);
}

void Lobby::hear() {
  std::array<epoll_event, 64> events{};
  const int count = ::epoll_wait(poller_, events.data(), events.size(), 0);
  for (int i = 0; i < count; ++i) {
    const int socket = events[static_cast<size_t>(i)].data.fd;
    const auto guest = guests_.find(socket);
    if (guest != guests_.end() && leaves(guest->second)) guests_.erase(guest);
  }
}

void Lobby::offer_again() {
  std::erase_if(guests_, [](const auto& each) {
    return each.second.has_spoken && each.second.admit(each.second.connection, true);
  });
}

void Lobby::sweep_later() {
  if (timer_ != 0 || guests_.empty()) return;
  timer_ = bus_.after(std::chrono::seconds(1), [this] {
    timer_ = 0;
    std::erase_if(guests_, [this](const auto& each) { return each.second.ends <= bus_.now(); });
    sweep_later();
  });
}

}  // namespace dfs::gateway
