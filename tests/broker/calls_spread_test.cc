// A client spreads its reads over all heads, and the leader answers what another head cannot.
#include <doctest/doctest.h>

#include "broker/calls.h"
#include "messages/cluster/local_reads.h"
#include "tests/broker/front.h"

namespace dfs {
namespace {

struct SpreadingClient {
  SpreadingClient() {
    bus.broker_links = {"tcp://x", "tcp://y", "tcp://z"};
    calls.spread_reads();
  }

  template <Request R>
  FakeBus::Sent send(R request, std::string service = "monitor") {
    scope.spawn(ask(std::move(request), std::move(service)));
    return last_sent();
  }
  FakeBus::Sent last_sent() {
    const std::vector<FakeBus::Sent> sent = bus.take_sent();
    REQUIRE(sent.size() == 1);
    return sent.front();
  }
  template <class T>
  void answer(const FakeBus::Sent& request, const T& message) {
    Envelope reply = FakeBus::answer(request, message);
    REQUIRE(calls.receive(reply));
  }
  // The brokers that get the reads of the next three turns.
  std::multiset<Link> brokers_asked() {
    std::multiset<Link> asked;
    for (uint64_t i = 0; i < 3 * kReadsInARow; ++i) {
      const FakeBus::Sent request = send(Stat{"/a"});
      CHECK(request.envelope.header.to == kLocalMonitor);
      answer(request, StatReply{});
      asked.insert(request.link);
    }
    return asked;
  }
  template <Request R>
  Task<void> ask(R request, std::string service) {
    const auto answered = DFS_AWAIT(calls.ask(std::move(service), std::move(request)));
    outcome = answered.code();
  }

  FakeBus bus;
  Calls calls{bus};
  TaskScope scope;
  Code outcome = Code::timeout;
};

TEST_SUITE_BEGIN("broker");

TEST_CASE("spread reads go to all brokers in turn; changes and stale reads go as before") {
  SpreadingClient client;
  const std::multiset<Link> asked = client.brokers_asked();
  for (const Link& broker : client.bus.broker_links) CHECK(asked.count(broker) == kReadsInARow);
  CHECK(client.outcome == Code::ok);
  client.answer(client.send(Stat{"/a"}), Error{Code::not_found, "no such file"});
  CHECK(client.outcome == Code::not_found);
  CHECK(client.send(MakeDir{"/a"}).envelope.header.to == "monitor");
  CHECK(client.send(Stat{"/a", true}, "monitor-replica").envelope.header.to == "monitor-replica");
}

TEST_CASE("the leader answers a spread read that another head cannot answer") {
  SpreadingClient client;
  const FakeBus::Sent first = client.send(Stat{"/a"});
  bool avoided = true;
  SUBCASE("that head is behind") {
    client.answer(first, Error{Code::not_leader, "behind"});
  }
  SUBCASE("its disk has failed") {
    client.answer(first, Error{Code::io_error, "stopped"});
  }
  SUBCASE("it is dead") {
    client.calls.link_down(first.link);
  }
  SUBCASE("it is frozen") {
    client.bus.advance(Calls::kAttempt);
  }
  SUBCASE("it is ahead for a moment") {
    client.answer(first, Error{Code::busy, "ahead"});
    avoided = false;
  }
  SUBCASE("it denies the read, which the leader has to record") {
    client.answer(first, Error{Code::denied, "no right"});
    avoided = false;
  }
  const FakeBus::Sent second = client.last_sent();
  CHECK(second.envelope.header.to == "monitor");
  client.answer(second, StatReply{});
  CHECK(client.outcome == Code::ok);
  CHECK(client.brokers_asked().count(first.link) == (avoided ? 0 : kReadsInARow));
  client.bus.advance(Calls::kAvoided);
  CHECK(client.brokers_asked().count(first.link) == kReadsInARow);
}

TEST_CASE("reads go to the leader while a client avoids all heads") {
  SpreadingClient client;
  for (int i = 0; i < 3; ++i) {
    client.answer(client.send(Stat{"/a"}), Error{Code::unavailable, "an earlier version"});
    client.answer(client.last_sent(), StatReply{});
  }
  CHECK(client.send(Stat{"/a"}).envelope.header.to == "monitor");
}

TEST_CASE("a broker passes a local read to its own head, or to another if it has none") {
  Front front;
  const auto head_asked = [&] {
    front.say(Front::request(kLocalMonitor), "client/1", "peer/client");
    const FakeBus::Sent sent = front.only();
    front.say(reply_to(sent.envelope, StatReply{}), "monitor/9", sent.link);
    CHECK(front.only().link == "peer/client");
    return sent.link;
  };
  front.say(Front::request(kLocalMonitor), "client/1", "peer/client");
  CHECK(front.only_error().code == Code::unavailable);
  front.announce("monitor-replica", "monitor/1", "direct/own");
  front.bus.advance(std::chrono::milliseconds(1));
  Envelope remote = envelope_of(Announce{"monitor-replica"}, "broker");
  remote.header.source = "10.0.0.2";
  front.say(remote, "monitor/2", "peer/m2");
  CHECK(head_asked() == "direct/own");
  front.router.link_down("direct/own");
  CHECK(head_asked() == "peer/m2");
}

TEST_SUITE_END();

}  // namespace
}  // namespace dfs
