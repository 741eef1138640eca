#include "broker/local_line.h"

#include <arpa/inet.h>
#include <unistd.h>

#include <doctest/doctest.h>

namespace dfs {
namespace {

std::string congestion_control_of(int socket) {
  std::array<char, 17> name{};
  socklen_t size = name.size() - 1;
  REQUIRE(getsockopt(socket, IPPROTO_TCP, TCP_CONGESTION, name.data(), &size) == 0);
  return name.data();
}

}  // namespace

TEST_SUITE("local line") {
  TEST_CASE("only a connection within the machine switches to Reno") {
    const int listener = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    const int client = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    sockaddr_in place{AF_INET, 0, {htonl(INADDR_LOOPBACK)}, {}};
    socklen_t size = sizeof place;
    auto* const address = reinterpret_cast<sockaddr*>(&place);
    REQUIRE(bind(listener, address, size) == 0);
    REQUIRE(listen(listener, 1) == 0);
    REQUIRE(getsockname(listener, address, &size) == 0);

    const std::string usual = congestion_control_of(client);
    send_unpaced_if_local(client);
    CHECK(congestion_control_of(client) == usual);
    REQUIRE(connect(client, address, size) == 0);
    send_unpaced_if_local(client);
    CHECK(congestion_control_of(client) == "reno");
    close(client);
    close(listener);
  }
}

}  // namespace dfs
