// TCP connections between two programs of one machine.
#pragma once

#include <linux/tcp.h>
#include <netdb.h>
#include <netinet/in.h>
#include <sys/socket.h>

#include <array>
#include <string>
#include <string_view>

namespace dfs {

// The numeric host of one end of a connection; empty if it has none.
inline std::string host_of_end(int socket, decltype(&getpeername) get_name) {
  sockaddr_storage storage{};
  socklen_t size = sizeof storage;
  auto* const address = reinterpret_cast<sockaddr*>(&storage);
  std::array<char, NI_MAXHOST> host{};
  if (get_name(socket, address, &size) != 0 ||
      getnameinfo(address, size, host.data(), host.size(), nullptr, 0, NI_NUMERICHOST) != 0) {
    return {};
  }
  return host.data();
}

// BBR paces packets with timers. Within one machine that spares no queue, and costs CPU time.
// Reno does not pace, and Linux lets every user choose it.
inline void send_unpaced_if_local(int socket) {
  constexpr std::string_view kReno = "reno";
  const std::string peer = host_of_end(socket, getpeername);
  if (peer.starts_with("127.") || (!peer.empty() && peer == host_of_end(socket, getsockname))) {
    (void)setsockopt(socket, IPPROTO_TCP, TCP_CONGESTION, kReno.data(), kReno.size());
  }
}

}  // namespace dfs
