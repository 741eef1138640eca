#include "broker/runtime/resolver.h"

#include <doctest/doctest.h>
#include <netinet/in.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <zmq.hpp>

#include "broker/runtime/actor_thread.h"
#include "broker/runtime/sockets.h"

namespace dfs {
namespace {

TEST_SUITE_BEGIN("broker");

TEST_CASE("endpoints have a host and a port, and IPv6 addresses have brackets") {
  const auto parts = [](const std::string& endpoint) {
    const HostPort place = HostPort::of(endpoint);
    return place.host + "|" + place.port;
  };
  CHECK(parts("tcp://10.0.0.1:7000") == "10.0.0.1|7000");
  CHECK(parts("tcp://nas.example.org:7000") == "nas.example.org|7000");
  CHECK(parts("tcp://[::1]:7000") == "::1|7000");
  CHECK(parts("tcp://[fe80::1%eth0]:*") == "fe80::1%eth0|*");
  for (const char* wrong :
       {"tcp://::1:7000", "tcp://:7000", "tcp://nas", "nas:7000", "inproc://x"}) {
    CHECK_MESSAGE(parts(wrong) == "|", wrong);
  }
  for (const char* endpoint : {"tcp://10.0.0.1:7000", "tcp://[::1]:7000", "tcp://nas:0"}) {
    CHECK(HostPort::of(endpoint).endpoint() == endpoint);
  }
}

TEST_CASE("only names need to be looked up") {
  for (const char* number : {"tcp://10.0.0.1:1", "tcp://[::1]:1", "tcp://*:1", "inproc://x"}) {
    CHECK_MESSAGE(is_numeric(number), number);
  }
  for (const char* name : {"tcp://nas:1", "tcp://localhost:*", "tcp://10.0.0.1.example.org:1"}) {
    CHECK_MESSAGE(!is_numeric(name), name);
  }
}

TEST_CASE("of several addresses the one that takes connections is found") {
  const int listening = ::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  auto* const any = reinterpret_cast<sockaddr*>(&address);
  socklen_t size = sizeof address;
  REQUIRE(::bind(listening, any, size) == 0);
  REQUIRE(::listen(listening, 8) == 0);
  REQUIRE(::getsockname(listening, any, &size) == 0);
  const std::string port = std::to_string(ntohs(address.sin_port));
  const std::string open = "tcp://127.0.0.1:" + port;
  CHECK(first_that_answers({"tcp://127.0.0.99:1", open}) == open);
  CHECK(first_that_answers({"tcp://127.0.0.99:1", "tcp://127.0.0.98:1"}) == "tcp://127.0.0.99:1");

  Resolver resolver;
  CHECK(resolver.ask("tcp://localhost:" + port));
  CHECK(resolver.ask("tcp://no-such-host.invalid:1"));
  size_t found = 0;
  while (found < 2) {
    pollfd ready{resolver.descriptor(), POLLIN, 0};
    REQUIRE(::poll(&ready, 1, 60'000) == 1);
    for (const Resolver::Found& each : resolver.take()) {
      ++found;
      if (each.endpoint == "tcp://localhost:" + port) {
        REQUIRE(each.number.ok());
        CHECK(*each.number == open);
      } else {
        CHECK(each.number.code() == Code::unavailable);
        CHECK(each.number.error().text.find("no-such-host.invalid") != std::string::npos);
      }
    }
  }
  ::close(listening);
}

TEST_CASE("a name listens at all of its addresses, or nowhere when one has the port taken") {
  const auto context = make_context();
  const auto listening = [&] { return make_socket(*context, zmq::socket_type::router, 10); };
  const auto at = [](const std::string& host, const std::string& port) {
    return "tcp://" + host + ":" + port;
  };
  zmq::socket_t both = listening();
  REQUIRE(bind_addresses(both, {at("127.0.0.1", "*"), at("127.0.0.2", "*")}).ok());
  const std::string port = HostPort::of(bound_endpoint(both)).port;
  CHECK(bound_endpoint(both) == at("127.0.0.2", port));

  // 127.0.0.3 is free there, but whoever tries 127.0.0.2 would find the other one.
  zmq::socket_t late = listening();
  const Result<void> refused = bind_addresses(late, {at("127.0.0.3", port), at("127.0.0.2", port)});
  CHECK(refused.code() == Code::unavailable);
  CHECK(refused.error().text.find("127.0.0.2:" + port) != std::string::npos);

  // An address of nobody here, of those that are kept for examples.
  zmq::socket_t partly = listening();
  CHECK(bind_addresses(partly, {at("192.0.2.1", "*"), at("127.0.0.1", "*")}).ok());
  zmq::socket_t nowhere = listening();
  CHECK(bind_addresses(nowhere, {at("192.0.2.1", "*")}).code() == Code::unavailable);
}

TEST_SUITE_END();

}  // namespace
}  // namespace dfs
