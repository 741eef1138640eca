#include "actors/gateway/http/connection.h"

#include <fcntl.h>
#include <linux/tcp.h>
#include <netinet/in.h>
#include <unistd.h>

namespace dfs::gateway {

HttpConnection::HttpConnection(int socket, const sockaddr_storage& address,
                               std::shared_ptr<const void> seat, std::shared_ptr<Occupancy> port)
    : own_(socket),
      address_(address),
      seat_(std::move(seat)),
      occupant_(std::make_shared<Occupant>(std::move(port), socket)) {
  const int on = 1;
  (void)::setsockopt(socket, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
}

HttpConnection::~HttpConnection() {
  occupant_->move_to(-1);
  if (own_ >= 0) ::close(own_);
}

socklen_t HttpConnection::address_size() const {
  return address_.ss_family == AF_INET6 ? sizeof(sockaddr_in6) : sizeof(sockaddr_in);
}

int HttpConnection::lend() {
  lent_ = std::exchange(own_, -1);
  return lent_;
}

// Without a free descriptor, the connection ends. The client then has its answer, and connects
// anew.
void HttpConnection::keep() {
  own_ = ::fcntl(lent_, F_DUPFD_CLOEXEC, 0);
  occupant_->move_to(own_);
}

bool HttpConnection::has_only_counted_bytes() const {
  tcp_info counts{};
  socklen_t size = sizeof counts;
  return ::getsockopt(lent_, IPPROTO_TCP, TCP_INFO, &counts, &size) == 0 &&
         counts.tcpi_bytes_received == request_bytes_;
}

size_t HttpConnection::send(const void* bytes, size_t size) const {
  const ssize_t sent = ::send(lent_, bytes, size, MSG_DONTWAIT | MSG_NOSIGNAL);
  return sent < 0 ? 0 : static_cast<size_t>(sent);
}

void HttpConnection::end_output() const {
  (void)::shutdown(lent_, SHUT_WR);
}

}  // namespace dfs::gateway
