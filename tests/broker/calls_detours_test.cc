// A busy client moves to the broker in the process of the leader.
#include <doctest/doctest.h>

#include "broker/calls.h"
#include "messages/cluster.h"
#include "tests/broker/fake_bus.h"

namespace dfs {
namespace {

constexpr const char* kOtherProcess = "10.0.0.3";

struct BusyClient {
  BusyClient() { bus.broker_links = {"tcp://x", "tcp://y", "tcp://z"}; }

  template <class T>
  void answer(const FakeBus::Sent& request, const T& message, const char* source,
              const char* from = "monitor/3") {
    Envelope reply = FakeBus::answer(request, message);
    reply.header.from = from;
    reply.header.source = source;
    REQUIRE(calls.receive(reply));
  }
  // Returns the messages that the client sent besides its requests.
  std::vector<FakeBus::Sent> work(uint32_t requests, const char* source,
                                  const std::string& service = "monitor") {
    for (uint32_t i = 0; i < requests; ++i) {
      scope.spawn(ask(service));
      const FakeBus::Sent request = std::move(bus.sent.back());
      bus.sent.pop_back();
      broker = request.link;
      answer(request, Pong{}, source);
    }
    return bus.take_sent();
  }
  Task<void> ask(std::string service) {
    const auto answered = DFS_AWAIT(calls.ask(std::move(service), Ping{1}));
    CHECK(answered.ok());
  }

  FakeBus bus;
  Calls calls{bus};
  TaskScope scope;
  Link broker;  // of the last request
};

TEST_SUITE_BEGIN("broker");

TEST_CASE("after many answers through another head, a client moves to the broker of the leader") {
  BusyClient client;
  CHECK(client.work(Calls::kDetoursMax - 1, kOtherProcess).empty());
  const auto pings = client.work(1, kOtherProcess);
  REQUIRE(pings.size() == 2);
  client.answer(pings[1], Pong{}, "");
  client.answer(pings[0], Pong{}, kOtherProcess);
  client.bus.advance(Calls::kSearchAgain);
  CHECK(client.work(2 * Calls::kDetoursMax, "").empty());
  CHECK(client.broker == "tcp://z");
}

TEST_CASE("a client stays while no other broker reaches the leader directly, and searches rarely") {
  BusyClient client;
  const auto pings = client.work(Calls::kDetoursMax, kOtherProcess);
  REQUIRE(pings.size() == 2);
  SUBCASE("a refusal") {
    client.answer(pings[0], ErrorReply::of({Code::not_leader, "this head does not lead"}), "");
  }
  SUBCASE("a deposed leader") {
    client.answer(pings[0], Pong{}, "", "monitor/2");
  }
  client.bus.advance(Calls::kSearchAgain / 2);
  CHECK(client.calls.pending() == 0);
  CHECK(client.work(2 * Calls::kDetoursMax, kOtherProcess).empty());
  CHECK(client.broker == "tcp://x");
  client.bus.advance(Calls::kSearchAgain / 2);
  CHECK(client.work(Calls::kDetoursMax, kOtherProcess).size() == 2);
}

TEST_CASE("answers of other services are no reason to change the broker") {
  BusyClient client;
  CHECK(client.work(2 * Calls::kDetoursMax, kOtherProcess, "agent/a").empty());
}

TEST_SUITE_END();

}  // namespace
}  // namespace dfs
