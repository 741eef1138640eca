#include "actors/gateway/http/port.h"

#include <arpa/inet.h>
#include <doctest/doctest.h>
#include <unistd.h>

#include "tests/actors/gateway/fake_watching.h"
#include "tests/broker/fake_bus.h"

namespace dfs::gateway {
namespace {

// Three actors, and room for five connections.
struct OpenPort {
  OpenPort() { REQUIRE(port.open("127.0.0.1:0")); }
  ~OpenPort() {
    for (const int client : clients) close(client);
  }
  void connect_one() {
    const sockaddr_in address{AF_INET, htons(port.number()), {htonl(INADDR_LOOPBACK)}, {}};
    clients.push_back(socket(AF_INET, SOCK_STREAM, 0));
    REQUIRE(connect(clients.back(), reinterpret_cast<const sockaddr*>(&address), sizeof address) ==
            0);
    watching.serve(60'000);
  }

  FakeBus bus;
  FakeWatching watching;
  Traffic traffic;
  std::vector<int> clients;
  std::vector<size_t> actors;
  std::vector<std::shared_ptr<HttpConnection>> connections;
  HttpPort port{bus, watching, traffic, 3, 5, [this](size_t actor, auto connection) {
                  actors.push_back(actor);
                  connections.push_back(std::move(connection));
                }};
};

TEST_SUITE("gateway") {
  TEST_CASE("a connection goes to the actor with the fewest, and one limit holds for all") {
    OpenPort open;
    for (int i = 0; i < 6; ++i) open.connect_one();
    CHECK(open.actors == std::vector<size_t>{0, 1, 2, 0, 1});
    CHECK(open.traffic.connections == 5);
    open.connections[1].reset();
    open.connections[4].reset();
    open.bus.advance(HttpPort::kFullPause);
    open.watching.serve(60'000);
    CHECK(open.actors == std::vector<size_t>{0, 1, 2, 0, 1, 1});
    CHECK(open.traffic.connections == 4);
  }

  TEST_CASE("a port is overloaded while connections keep waiting") {
    OpenPort open;
    for (int i = 0; i < 6; ++i) open.connect_one();
    CHECK(open.port.overload().empty());
    for (int i = 0; i < HttpPort::kOverloadAfter / HttpPort::kFullPause; ++i) {
      open.bus.advance(HttpPort::kFullPause);
      open.watching.serve(60'000);
    }
    CHECK(open.port.overload().find("connections-max") != std::string::npos);
    open.bus.advance(2 * HttpPort::kOverloadAfter);
    CHECK(open.port.overload().empty());
  }

  TEST_CASE("shares: a full port ends idle connections, and busy ones only after their answer") {
    OpenPort open;
    for (int i = 0; i < 5; ++i) open.connect_one();
    for (int i = 0; i < 5; ++i)
      CHECK(open.connections[i]->occupant()->begin_request("ada") == (i < 4));
    CHECK_FALSE(open.connections[0]->occupant()->gives_way());
    open.bus.advance(HttpPort::kFullPause);
    open.connect_one();
    CHECK(open.connections[0]->occupant()->gives_way());
    open.bus.advance(Occupancy::kIdleMax);
    open.watching.serve(60'000);
    const timeval patience{60, 0};
    REQUIRE(setsockopt(open.clients[4], SOL_SOCKET, SO_RCVTIMEO, &patience, sizeof patience) == 0);
    char byte = 0;
    CHECK(recv(open.clients[4], &byte, 1, 0) == 0);
    CHECK(recv(open.clients[0], &byte, 1, MSG_DONTWAIT) == -1);
    open.connections[4].reset();
    open.bus.advance(HttpPort::kFullPause);
    open.watching.serve(60'000);
    CHECK(open.connections.at(5)->occupant()->begin_request("bob"));
  }

  TEST_CASE("a second gateway cannot share a port") {
    OpenPort open;
    HttpPort second(open.bus, open.watching, open.traffic, 1, 1, nullptr);
    CHECK(second.open("no port").code() == Code::usage);
    CHECK(second.open(open.port.address()).code() == Code::unavailable);
  }
}

}  // namespace
}  // namespace dfs::gateway
