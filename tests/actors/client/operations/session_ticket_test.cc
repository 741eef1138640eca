// When a client that lives long renews its ticket.
#include <doctest/doctest.h>

#include "actors/client/client.h"
#include "messages/ticket.h"
#include "messages/users.h"
#include "tests/broker/fake_bus.h"

namespace dfs {
namespace {

constexpr int64_t kYearMs = 365LL * 24 * 3'600'000;

struct LoggedIn {
  explicit LoggedIn(int64_t ahead_ms) {
    bus.wall += ahead_ms;  // of the heads, for whom it is 1'700'000'000'000
    client.set_ticket(ticket());
  }
  std::string ticket() const {
    Ticket ticket;
    ticket.cluster = std::string(32, 'c');
    ticket.key = 7;
    ticket.user = "ada";
    ticket.uid = ticket.gid = 1001;
    ticket.issued_ms = 1'700'000'000'000;
    ticket.expires_ms = ticket.issued_ms + 3'600'000;
    ticket.session = 4711;
    return sign_ticket(ticket, make_sign_keys(std::string(kSeedBytes, 'a')).secret);
  }
  // Answers all that is asked meanwhile; how often the ticket was renewed.
  size_t renewals_in(Duration time) {
    size_t count = 0;
    for (Duration passed{0}; passed < time; passed += std::chrono::seconds(1)) {
      bus.advance(std::chrono::seconds(1));
      for (const FakeBus::Sent& sent : bus.take_sent()) {
        if (sent.envelope.header.type != RenewTicket::kType) continue;
        ++count;
        TicketReply reply;
        reply.ticket.bytes = ticket();
        reply.lasts_ms = 3'600'000;
        client.receive(FakeBus::answer(sent, reply));
      }
    }
    return count;
  }

  FakeBus bus{"client/1"};
  Client client{bus, ClientSettings{}};
};

TEST_SUITE("client") {
  TEST_CASE("a ticket is renewed when half of its time has passed") {
    LoggedIn client(0);
    CHECK(client.renewals_in(std::chrono::minutes(29)) == 0);
    CHECK(client.renewals_in(std::chrono::minutes(2)) == 1);
  }

  TEST_CASE("by a clock that is a year off a ticket is renewed at once, and then in its time") {
    for (const int64_t ahead_ms : {kYearMs, -kYearMs}) {
      CAPTURE(ahead_ms);
      LoggedIn client(ahead_ms);
      CHECK(client.renewals_in(std::chrono::minutes(1)) == 1);
      CHECK(client.renewals_in(std::chrono::minutes(28)) == 0);
      CHECK(client.renewals_in(std::chrono::minutes(60)) == 2);
    }
  }
}

}  // namespace
}  // namespace dfs
