#include "broker/runtime/direct_links.h"

#include <doctest/doctest.h>
#include <poll.h>

#include <optional>

#include "tests/broker/harness.h"

namespace dfs::test {
namespace {

constexpr size_t kDirectQueue = 4;
constexpr const char* kDirectEndpoint = "inproc://direct";

struct DirectPair {
  DirectPair() {
    server->listen(kDirectEndpoint);
    REQUIRE(client->reach(kDirectEndpoint));
  }
  std::optional<DirectLinks> server{std::in_place, this, kDirectQueue};
  std::optional<DirectLinks> client{std::in_place, this, kDirectQueue};
};

bool is_signalled(const DirectLinks& links) {
  pollfd item{links.descriptor(), POLLIN, 0};
  return poll(&item, 1, 0) == 1;
}

TEST_SUITE("direct links") {
  TEST_CASE("a request and its answer carry what a socket would, and no more") {
    DirectPair pair;
    Envelope request = ping(1, Payload::of("bytes"));
    request.header.source = "10.0.0.7";
    request.peer = request.peer_key = "head";
    request.taken_ns = 5;
    REQUIRE(pair.client->send(kDirectEndpoint, request));
    const std::vector<Envelope> requests = pair.server->take(10, false);
    REQUIRE(requests.size() == 1);
    const Envelope& got = requests[0];
    CHECK(got.body == request.body);
    CHECK(got.payload.data() == request.payload.data());
    CHECK(got.header.source + got.peer + got.peer_key == "");
    CHECK(got.taken_ns == 0);

    Envelope answer = reply_to(got, Pong{1, "server"});
    answer.header.source = "10.0.0.8";  // a broker passes on where a request came from
    REQUIRE(pair.server->reach(got.link));
    REQUIRE(pair.server->send(got.link, answer));
    const std::vector<Envelope> answers = pair.client->take(10, false);
    REQUIRE(answers.size() == 1);
    CHECK(answers[0].header == answer.header);
    CHECK(answers[0].link == kDirectEndpoint);
  }

  TEST_CASE("each direct link has its own limit, and keeps its order") {
    DirectPair pair;
    DirectLinks other(&pair, kDirectQueue);
    REQUIRE(other.reach(kDirectEndpoint));
    for (uint64_t i = 1; i <= kDirectQueue; ++i)
      REQUIRE(pair.client->send(kDirectEndpoint, ping(i)));
    CHECK(pair.client->send(kDirectEndpoint, ping(99)).code() == Code::busy);
    CHECK(other.send(kDirectEndpoint, ping(5)));
    CHECK(pair.server->take(1, false).size() == 1);
    CHECK(pair.client->send(kDirectEndpoint, ping(6)));
    std::vector<uint64_t> order;
    for (const Envelope& each : pair.server->take(10, false)) order.push_back(each.header.request);
    CHECK(order == std::vector<uint64_t>{2, 3, 4, 5, 6});
  }

  TEST_CASE("a direct link refuses a message that is too large for a socket") {
    DirectPair pair;
    Envelope large = ping(1);
    large.body.resize(kBodyBytesMax);
    CHECK(pair.client->send(kDirectEndpoint, large));
    large.body.push_back('x');
    CHECK(pair.client->send(kDirectEndpoint, large).code() == Code::too_large);
  }

  TEST_CASE("only a receiver that sleeps gets a signal") {
    DirectPair pair;
    REQUIRE(pair.client->send(kDirectEndpoint, ping(1)));
    pair.client->wake_receivers();
    CHECK(!is_signalled(*pair.server));
    CHECK(!pair.server->prepare_to_sleep());
    CHECK(pair.server->take(10, false).size() == 1);

    REQUIRE(pair.server->prepare_to_sleep());
    REQUIRE(pair.client->send(kDirectEndpoint, ping(2)));
    pair.client.reset();  // its last message still arrives
    CHECK(is_signalled(*pair.server));
    CHECK(pair.server->take(10, true).size() == 1);
    CHECK(!is_signalled(*pair.server));
  }

  TEST_CASE("a sender serves one envelope itself, and wakes the receiver for all else") {
    DirectPair pair;
    size_t served = 0;
    bool sleeps_on = true;
    pair.server->offer_turn([&] {
      served += pair.server->take(10, false).size();
      return sleeps_on;
    });
    const auto wakes = [&](uint64_t envelopes) {
      pair.server->take(10, true);
      REQUIRE(pair.server->prepare_to_sleep());
      for (; envelopes > 0; --envelopes) REQUIRE(pair.client->send(kDirectEndpoint, ping(1)));
      pair.client->wake_receivers();
      return is_signalled(*pair.server);
    };
    CHECK_FALSE(wakes(1));
    CHECK(wakes(2));
    CHECK(served == 1);
    sleeps_on = false;
    CHECK(wakes(1));
    pair.server->offer_turn(nullptr);
    CHECK(wakes(1));
    CHECK(served == 2);
  }

  TEST_CASE("an actor that has ended, or has another context, is not reached") {
    DirectPair pair;
    CHECK(!DirectLinks(nullptr, kDirectQueue).reach(kDirectEndpoint));
    REQUIRE(pair.client->send(kDirectEndpoint, ping(1)));
    const Link peer = pair.server->take(1, false).at(0).link;
    pair.client.emplace(&pair, kDirectQueue);
    CHECK(!pair.server->reach(peer));

    REQUIRE(pair.client->reach(kDirectEndpoint));
    pair.server.emplace(&pair, kDirectQueue);
    CHECK(pair.client->send(kDirectEndpoint, ping(2)).code() == Code::unavailable);
    CHECK(!pair.client->reach(kDirectEndpoint));
    pair.server->listen(kDirectEndpoint);
    CHECK(pair.client->reach(kDirectEndpoint));
  }

  TEST_CASE(
      "an actor that listens directly gets the very bytes that are sent to its TCP endpoint") {
    const auto context = make_context();
    ActorSettings listening;
    listening.listen = "tcp://127.0.0.1:*";
    listening.listens_directly = true;
    const auto server = puppet(*context, listening, echo());
    const Payload bytes = Payload::of(std::string(kPartBytes, 'x'));
    const auto back = std::make_shared<Promised<Payload>>();
    const auto client = puppet(*context, ActorSettings(), [&](Puppet& self) {
      self.on_receive = [back](const Envelope& answer) { back->set(answer.payload); };
      (void)self.bus.send(server->endpoint(), ping(1, bytes));
    });
    CHECK(back->get().data() == bytes.data());
  }

  TEST_CASE("an actor that runs on its senders loses no envelope and no timer") {
    constexpr uint64_t kRounds = 3000;
    const auto context = make_context();
    ActorSettings listening;
    listening.listen = "tcp://127.0.0.1:*";
    listening.listen_also = {kDirectEndpoint};
    listening.runs_on_senders = true;
    const auto server = puppet(*context, listening, [](Puppet& self) {
      self.on_receive = [&self](Envelope request) {
        const auto answer = [&self, request] { (void)self.bus.reply(reply_to(request, Pong())); };
        request.header.request % 3 == 0 ? (void)self.bus.after(Duration::zero(), answer) : answer();
      };
    });
    std::vector<std::shared_ptr<Promised<bool>>> ends;
    const auto start_client = [&](const Link& link) {
      const auto done = ends.emplace_back(std::make_shared<Promised<bool>>());
      return puppet(*context, ActorSettings(), [done, link](Puppet& self) {
        self.on_receive = [done, link, &self](Envelope answer) {
          if (answer.header.request == kRounds) return done->set(true);
          (void)self.bus.send(link, ping(answer.header.request + 1));
        };
        (void)self.bus.send(link, ping(1));
      });
    };
    const auto first = start_client(kDirectEndpoint);
    const auto second = start_client(kDirectEndpoint);
    const auto by_socket = start_client(server->endpoint());
    for (const auto& done : ends) CHECK(done->arrived());
  }

  // A lost signal would stop them for ten seconds each time, far beyond the patience of the test.
  TEST_CASE("two actors wake each other for every message of a long exchange") {
    constexpr uint64_t kRounds = 5000;
    const auto context = make_context();
    ActorSettings listening;
    listening.address = "server";
    listening.listen = "tcp://127.0.0.1:*";
    listening.listen_also = {kDirectEndpoint};
    const auto peer = std::make_shared<Promised<Link>>();
    const auto server = puppet(*context, listening, [peer](Puppet& self) {
      self.on_receive = [peer, &self](Envelope request) {
        peer->set(request.link);
        (void)self.bus.reply(reply_to(request, Pong()));
      };
    });
    const auto done = std::make_shared<Promised<bool>>();
    const auto client = puppet(*context, ActorSettings(), [done](Puppet& self) {
      self.on_receive = [done, &self](Envelope answer) {
        if (answer.header.request == kRounds) return done->set(true);
        (void)self.bus.send(kDirectEndpoint, ping(answer.header.request + 1));
      };
      (void)self.bus.send(kDirectEndpoint, ping(1));
    });
    CHECK(done->arrived());
    CHECK(peer->get().starts_with("peer/d-"));
  }
}

}  // namespace
}  // namespace dfs::test
