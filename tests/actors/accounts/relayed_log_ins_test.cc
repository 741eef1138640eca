#include "actors/accounts/passwords/relayed_log_ins.h"

#include "messages/reasons.h"
#include "tests/actors/lock/test_lock.h"

using namespace dfs;
using lock::RelayedLogIns;

namespace {

// The users ada and ben, and log-ins through one gateway.
struct BehindGateway {
  TestLock test;
  std::string admin;

  BehindGateway() {
    test.start();
    admin = test.admin();
    add("ada");
    add("ben");
  }
  void add(const std::string& name) {
    AddUser request;
    request.user = name;
    request.password.bytes = "correct horse";
    REQUIRE(test.ask(request, admin).ok());
  }
  std::string log_in(const std::string& client, const std::string& user,
                     const std::string& password = "correct horse") {
    const auto reply = test.ask(LogIn{user, Blob{password}}, {}, 0, "client/g/for/" + client);
    if (reply) return "in";
    CHECK(reply.code() == Code::denied);
    return reply.error().cause.at("reason");
  }
};

// How many of 1000 attempts at one moment may begin. `nth` makes each.
template <class Nth>
uint32_t attempts_let_in(const Nth& nth) {
  RelayedLogIns relayed;
  const Instant now = Instant() + std::chrono::hours(1);
  uint32_t count = 0;
  for (int i = 0; i < 1000; ++i) {
    const lock::RelayedLogIn who = nth(std::to_string(i));
    if (relayed.wait(who, now) > Duration::zero()) continue;
    relayed.attempt(who, now);
    ++count;
  }
  CHECK(relayed.wait(nth("last"), now + std::chrono::minutes(1)) == Duration::zero());
  return count;
}

}  // namespace

TEST_SUITE("accounts") {
  TEST_CASE("a client of a gateway that guesses waits alone, and only with that name") {
    BehindGateway gateway;
    std::string told;
    for (int i = 0; i < 50; ++i) told = gateway.log_in("10.0.0.1", "ada", std::to_string(i));
    CHECK(told == reason::kThrottled);
    CHECK(gateway.log_in("10.0.0.1", "ada") == reason::kThrottled);
    CHECK(gateway.log_in("10.0.0.1", "ben") == "in");
    CHECK(gateway.log_in("10.0.0.2", "ada") == "in");
  }

  TEST_CASE("an old password counts once, and works as soon as it is right") {
    BehindGateway gateway;
    for (int i = 0; i < 50; ++i) {
      CHECK(gateway.log_in("10.0.0.1", "ada", "old password") == reason::kPassword);
      CHECK(gateway.log_in("10.0.0.1", "eva") == reason::kPassword);
    }
    CHECK(gateway.log_in("10.0.0.1", "ada") == "in");
    gateway.add("eva");
    CHECK(gateway.log_in("10.0.0.1", "eva") == "in");
  }

  TEST_CASE("other names and invented clients give a guesser only so many more attempts") {
    using Who = lock::RelayedLogIn;
    CHECK(attempts_let_in([](auto) { return Who{"g", "c", "u"}; }) == lock::Throttle::kFree);
    CHECK(attempts_let_in([](auto n) { return Who{"g", "c", n}; }) == RelayedLogIns::kBurst);
    CHECK(attempts_let_in([](auto n) { return Who{n, n, "u"}; }) == RelayedLogIns::kBurst);
    CHECK(attempts_let_in([](auto n) { return Who{"g", n, n}; }) == RelayedLogIns::kGatewayBurst);
  }

  TEST_CASE("log-ins that succeed use up no allowance") {
    RelayedLogIns relayed;
    const Instant now = Instant() + std::chrono::hours(1);
    const lock::RelayedLogIn who{"g", "c", "u"};
    for (int i = 0; i < 1000; ++i) {
      relayed.attempt(who, now);
      relayed.succeeded(who, now);
    }
    CHECK(relayed.wait(who, now) == Duration::zero());
  }
}
