// What an actor answered is counted and published.
#include "broker/runtime/answer_counts.h"

#include <doctest/doctest.h>

#include "broker/runtime/broker.h"
#include "messages/blocks.h"
#include "tests/broker/harness.h"

using namespace dfs;
using namespace dfs::test;
using std::chrono::milliseconds;

TEST_SUITE("broker") {
  TEST_CASE("an answer counts once, in the class of its duration, with its request's type") {
    AnswerCounts counts;
    const auto answer = [&](Duration time, auto message) {
      Envelope request = ping(7);
      AnswerCounts::note(request, Instant(std::chrono::seconds(5)));
      counts.sent(reply_to(origin_of(request), message), Instant(std::chrono::seconds(5)) + time);
    };
    answer(milliseconds(1), PartUnderWay());
    answer(milliseconds(2), Pong());
    answer(std::chrono::minutes(1), Error{Code::busy, "x", {}, 0});
    counts.sent(ping(8), Instant(std::chrono::seconds(9)));  // asks for something itself
    const std::vector<RequestCounts> all = counts.read();
    REQUIRE(all.size() == 1);
    CHECK(all[0].type == Type::Ping);
    CHECK(all[0].failed == 1);
    CHECK(all[0].answers.total_us == 60'002'000);
    CHECK(all[0].answers.classes == std::vector<uint64_t>{0, 0, 0, 1, 0, 0, 0, 0, 0, 0, 0, 0, 1});
  }

  TEST_CASE("an actor publishes again and again what it answered") {
    const auto context = make_context();
    BrokerSettings broker_settings;
    broker_settings.listen = "tcp://127.0.0.1:*";
    const Broker broker(*context, broker_settings);
    REQUIRE(broker.ready());
    ActorSettings settings;
    settings.brokers = {broker.endpoints().requests};
    settings.address = "client/1";
    auto heard = std::make_shared<Promised<ActorCounts>>();
    const auto listener = puppet(*context, settings, [=](Puppet& self) {
      self.on_observe = [=](const std::string& topic, Envelope envelope) {
        const auto counts = decode<ActorCounts>(envelope.body);
        REQUIRE(counts);
        if (topic == "counts/storage/1" && !counts->requests.empty()) heard->set(*counts);
      };
      self.bus.subscribe(kCountsTopic);
    });
    settings.address = "storage/1";
    settings.listen = "tcp://127.0.0.1:*";
    settings.counts_period = milliseconds(10);
    const auto asked = puppet(*context, settings, echo());
    const Link link = asked->endpoint();
    listener->post(
        [link](Actor& actor) { (void)static_cast<Puppet&>(actor).bus.send(link, ping(1)); });
    const ActorCounts counts = heard->get();
    CHECK(counts.actor == "storage/1");
    REQUIRE(counts.requests.size() == 1);
    CHECK(counts.requests[0].type == Type::Ping);
    CHECK(counts.requests[0].failed == 0);
  }
}
