#include "actors/gateway/common/sessions.h"

#include <doctest/doctest.h>

#include "actors/gateway/dav/lock_table.h"
#include "messages/crypto/ticket_text.h"
#include "messages/doors/prolonged.h"
#include "messages/ticket.h"
#include "tests/broker/fake_bus.h"

using namespace dfs;
using namespace dfs::gateway;

namespace {

// Signed by nobody: that is for the cluster to judge.
TicketReply ticket_for(const std::string& user, int64_t expires_ms, int64_t issued_ms = 1) {
  Ticket ticket;
  ticket.cluster = std::string(32, 'a');
  ticket.user = user;
  ticket.session = 1;
  ticket.issued_ms = issued_ms;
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

// A FakeBus searches all timers to cancel one. Thousands of sessions would take minutes.
class CrowdedBus : public FakeBus {
 public:
  TimerId after(Duration delay, std::function<void()> fire) override {
    const auto id = std::make_shared<TimerId>();
    return *id = FakeBus::after(delay, [this, id, fire = std::move(fire)] {
      if (!cancelled_.contains(*id)) fire();
    });
  }
  void cancel(TimerId timer) override { cancelled_.insert(timer); }

 private:
  std::set<TimerId> cancelled_;
};

std::string numbered_ticket(const std::string& user, int64_t number) {
  return ticket_text(ticket_for(user, kNoEndMs, 1 + number).ticket.bytes);
}

template <class Value>
Task<void> note_code_of(Task<Result<Value>> work, std::vector<Code>* codes) {
  const Result<Value> outcome = DFS_AWAIT(std::move(work));
  codes->push_back(outcome.code());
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

  TEST_CASE("shares: the idle sessions of many keys give way, and a log-in stays") {
    CrowdedBus bus;
    const auto roll = std::make_shared<SessionRoll>();
    Sessions main(bus, false, roll), worker(bus, false, roll);
    const std::weak_ptr<Session> browser =
        worker.of_cookie(*worker.begin(ticket_for("bob", kNoEndMs)));
    const std::weak_ptr<Session> oldest = *worker.of_ticket(numbered_ticket("ada", 0));
    for (int key = 1; key <= 11'000; ++key) {
      REQUIRE(worker.of_ticket(numbered_ticket("ada", key)));
      if (key % 1000 == 0) bus.advance(std::chrono::milliseconds(100));
    }
    CHECK(oldest.expired());
    CHECK_FALSE(browser.expired());
    CHECK(main.of_ticket(numbered_ticket("bob", 0)));
    CHECK(worker.of_ticket(numbered_ticket("ada", 0)));
  }

  TEST_CASE("shares: a user gets three quarters of the sessions in use") {
    CrowdedBus bus;
    Sessions sessions(bus);
    std::vector<std::shared_ptr<Session>> used;
    while (const auto next = sessions.of_ticket(numbered_ticket("ada", std::ssize(used))))
      used.push_back(*next);
    bus.advance(std::chrono::seconds(6));
    CHECK(sessions.size() == Sessions::kSessionsMax / 4 * 3);
    CHECK(sessions.of_ticket(numbered_ticket("bob", 0)));
  }

  TEST_CASE("shares: the addresses of past log-ins give way") {
    CrowdedBus bus;
    Sessions sessions(bus);
    std::vector<Code> codes;
    TaskScope scope;
    const LogIn request{"ada", Blob{"a password"}};
    for (size_t i = 0; i <= Sessions::kStrangersMax; ++i) {
      const std::string source = "10.0." + std::to_string(i / 256) + "." + std::to_string(i % 256);
      scope.spawn(note_code_of(sessions.log_in(source, request), &codes));
      scope.clear();
    }
    bus.advance(std::chrono::milliseconds(100));
    bus.take_sent();
    scope.spawn(note_code_of(sessions.log_in("10.1.0.1", request), &codes));
    sessions.receive(FakeBus::answer(bus.take_sent().at(0), ticket_for("ada", kNoEndMs)));
    CHECK(codes == std::vector{Code::busy, Code::ok});
  }

  TEST_CASE("shares: a user gets three quarters of the locks of WebDAV") {
    FakeBus bus;
    Sessions sessions(bus);
    dav::LockTable table(bus, 8);
    std::vector<Code> codes;
    TaskScope scope;
    const auto take = [&](const char* user, const std::string& path) {
      const auto lock = std::make_shared<dav::ActiveLock>();
      lock->session = *sessions.of_ticket(numbered_ticket(user, 0));
      lock->root = lock->path = path;
      lock->ends = Instant::max();
      scope.spawn(note_code_of(table.take(lock, dav::Resource{path}), &codes));
    };
    for (int i = 0; i < 8; ++i) take("ada", "/" + std::to_string(i));
    bus.take_sent();
    take("bob", "/b");
    LockReply granted;
    granted.lock = granted.fence = 1;
    granted.state = LockState::granted;
    granted.lease_ms = 10'000;
    sessions.receive(FakeBus::answer(bus.take_sent().at(0), granted));
    CHECK(codes == std::vector{Code::busy, Code::busy, Code::ok});
  }

  TEST_CASE("only a request under way gets a prolonged ticket") {
    FakeBus bus;
    Sessions sessions(bus);
    sessions.long_requests().use_key("door:secret");
    const auto questions_within = [&](int seconds) {
      bus.advance(std::chrono::seconds(seconds));
      auto sent = bus.take_sent();
      std::erase_if(
          sent, [](const auto& each) { return each.envelope.header.type != ProlongTicket::kType; });
      return sent;
    };
    const std::string text = ticket_text(ticket_for("ada", bus.wall_ms() + 30'000).ticket.bytes);
    std::shared_ptr<Session> under_way = *sessions.of_ticket(text);
    CHECK(questions_within(10).empty());
    for (int second = 0; second < 30; ++second) {
      const auto asked = questions_within(1);
      CHECK((asked.at(0).envelope.header.ticket == "longer") == (second > 0));
      sessions.receive(FakeBus::answer(asked.at(0), ProlongedTicket{{"longer"}}));
    }
    CHECK(sessions.of_ticket(text).code() == Code::login_needed);
    under_way.reset();
    CHECK(questions_within(10).empty());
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
