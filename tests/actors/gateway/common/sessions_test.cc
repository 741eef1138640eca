#include "actors/gateway/common/sessions.h"

#include <doctest/doctest.h>

#include "messages/crypto/ticket_text.h"
#include "messages/ticket.h"
#include "tests/broker/fake_bus.h"

using namespace dfs;
using namespace dfs::gateway;

namespace {

// Signed by nobody: that is for the cluster to judge.
TicketReply ticket_for(const std::string& user, int64_t expires_ms) {
  Ticket ticket;
  ticket.cluster = std::string(32, 'a');
  ticket.user = user;
  ticket.session = 1;
  ticket.issued_ms = 1;
  ticket.expires_ms = expires_ms;
  TicketReply reply;
  reply.ticket.bytes = encode(ticket) + std::string(kSignatureBytes, 's');
  return reply;
}

Task<void> look(std::shared_ptr<Session> session, bool* answered) {
  Task<Result<InodeInfo>> asking = session->client.stat("/a");
  [[maybe_unused]] const Result<InodeInfo> info = co_await asking;
  *answered = true;
}

}  // namespace

TEST_SUITE("gateway") {
  TEST_CASE("a cookie leads to its session until that ends") {
    FakeBus bus;
    Sessions sessions(bus);
    const auto cookie = sessions.begin(ticket_for("ada", bus.wall_ms() + 3'600'000));
    REQUIRE(cookie);
    const auto session = sessions.of_cookie(*cookie);
    REQUIRE(session != nullptr);
    CHECK(session->user == "ada");
    CHECK_FALSE(session->csrf.empty());
    CHECK(sessions.of_cookie("") == nullptr);
    sessions.end(session);
    CHECK(sessions.of_cookie(*cookie) == nullptr);
  }

  TEST_CASE("a cookie outlives its gateway, until its ticket expires") {
    FakeBus bus;
    Sessions first(bus);
    const auto cookie = first.begin(ticket_for("ada", bus.wall_ms() + 60'000));
    Sessions second(bus);
    const auto session = second.of_cookie(*cookie);
    REQUIRE(session != nullptr);
    CHECK(session->user == "ada");
    CHECK(session->csrf == first.of_cookie(*cookie)->csrf);
    CHECK(second.of_cookie("another.AAAA") == nullptr);
    bus.stand_still(std::chrono::minutes(2));
    CHECK(Sessions(bus).of_cookie(*cookie) == nullptr);
  }

  TEST_CASE("an ended session is not destroyed when its ticket comes again") {
    FakeBus bus;
    Sessions sessions(bus);
    const std::string text = ticket_text(ticket_for("ada", bus.wall_ms() + 60'000).ticket.bytes);
    const std::weak_ptr<Session> ended = *sessions.of_ticket(text);
    sessions.end(ended.lock());
    REQUIRE(sessions.of_ticket(text));
    CHECK_FALSE(ended.expired());  // answers still find it by its address
    bus.advance(std::chrono::seconds(6));
    CHECK(ended.expired());
  }

  TEST_CASE("the same ticket is the same session, until it expires") {
    FakeBus bus;
    Sessions sessions(bus);
    const std::string text = ticket_text(ticket_for("ada", bus.wall_ms() + 60'000).ticket.bytes);
    const auto first = sessions.of_ticket(text);
    REQUIRE(first);
    CHECK(*sessions.of_ticket(text) == *first);
    CHECK(sessions.of_ticket("AAAA").code() == Code::login_needed);
    bus.stand_still(std::chrono::minutes(2));
    CHECK(sessions.of_ticket(text).code() == Code::login_needed);
  }

  TEST_CASE("the sessions of all actors have one limit, and the same ticket counts once") {
    FakeBus bus;
    const auto roll = std::make_shared<SessionRoll>();
    Sessions main(bus, false, roll), worker(bus, false, roll);
    const auto text_for = [&](const char* user) {
      return ticket_text(ticket_for(user, bus.wall_ms() + 60'000).ticket.bytes);
    };
    for (size_t other = 1; other < Sessions::kSessionsMax; ++other) roll->enter(other, SIZE_MAX);
    REQUIRE(main.of_ticket(text_for("ada")));
    CHECK(worker.of_ticket(text_for("ada")));
    CHECK(worker.of_ticket(text_for("bob")).code() == Code::busy);
    CHECK(main.size() == Sessions::kSessionsMax);
    bus.advance(std::chrono::minutes(2));
    CHECK(main.size() == Sessions::kSessionsMax - 1);
  }

  TEST_CASE("an answer goes to the session that asked") {
    FakeBus bus;
    Sessions sessions(bus);
    const auto cookie = sessions.begin(ticket_for("ada", bus.wall_ms() + 3'600'000));
    bool ada = false, guest = false;
    TaskScope scope;
    scope.spawn(look(sessions.of_cookie(*cookie), &ada));
    scope.spawn(look(sessions.guest(), &guest));
    const auto sent = bus.take_sent();
    REQUIRE(sent.size() == 2);
    CHECK(sent[0].envelope.header.from != sent[1].envelope.header.from);
    CHECK(sent[1].envelope.header.ticket.empty());
    sessions.receive(FakeBus::answer(sent[1], StatReply()));
    CHECK(guest);
    CHECK_FALSE(ada);
    sessions.receive(FakeBus::answer(sent[0], StatReply()));
    CHECK(ada);
  }
}
