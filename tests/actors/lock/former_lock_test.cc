// Users and locks of an earlier version, whose lock actors had a log of their own, come into the
// log of the monitors: whole and once.
#include "actors/lock/former_lock.h"

#include "actors/lock/command_table.h"
#include "messages/crypto/hand_over.h"
#include "messages/users.h"
#include "tests/actors/lock/lock_heads.h"
#include "tests/actors/monitor/test_monitor.h"

using namespace dfs;
using namespace dfs::lock;

namespace {

constexpr const char* kBroker = "tcp://broker-1";
constexpr size_t kEvents = 3000;  // more than fit into one part

MonitorSettings with_former_users() {
  MonitorSettings settings;
  settings.lock.emplace();
  settings.lock->password_cost = kCheapestPasswordCost;
  settings.has_former_users = true;
  return settings;
}

FoundUsers some_users() {
  const SignKeys keys = make_sign_keys(std::string(kSeedBytes, 'a'));
  const PasswordHash password{Blob{std::string(kSaltBytes, 'p')},
                              Blob{std::string(kPasswordHashBytes, 'p')}, 1, 8192};
  return {std::string(32, 'c'), Blob{keys.secret}, Blob{keys.verify_key}, password, true};
}

// What the heads of the earlier version left, and the monitor of today.
class Upgrade {
 public:
  Upgrade() {
    std::optional<Result<Outcome>> founded;
    former.leader()->host->propose(some_users(), [&](auto outcome) { founded = outcome; });
    REQUIRE(former.run_until([&] { return founded.has_value(); }));
    REQUIRE(founded->ok());
    held = *former.lock("client/1", "/held");
    const LockId gone = former.lock("client/2", "/gone")->lock;
    REQUIRE(former.ask(*former.leader(), "client/2", ReleaseLock{gone, {}}).ok());
    last = former.leader()->host->replica.applied();
    former.run(1s);
    for (MemberId number = 1; number <= 3; ++number) {
      LockHead& head = former.at(number);
      Batch events;
      for (LogIndex index = 1; index <= kEvents; ++index) {
        events.put(dfs::keys::event(index, 7), encode_row(EventRow{"past", 1, 0, {}}));
      }
      REQUIRE(head.table.write(events, Durability::later).ok());
      REQUIRE(head.table.flush().ok());
      head.host.reset();
      head.table.crash();
      head.disk.restart();
      const Identity self{std::string(32, 'c'), number, head.uuid()};
      REQUIRE(save_identity(head.disk, "/lock", self).ok());
    }
  }

  void start(MemberId number) {
    LockHead& head = former.at(number);
    FormerLockSettings settings;
    settings.directory = "/lock";
    settings.identity = [number] {
      return Result<std::optional<Identity>>(
          Identity{std::string(32, 'c'), number, std::string(32, 'e')});
    };
    settings.was_founded = [] { return Result<bool>(true); };
    settings.note_founded = [] { return Result<void>(); };
    head.bus.listen_endpoint = head.endpoint();
    movers[number] = std::make_unique<FormerLock>(head.bus, head.disk, head.table, settings);
    movers[number]->start([](const Result<void>& ready) { REQUIRE(ready.ok()); });
  }
  void kill(MemberId number) {
    movers.erase(number);
    former.at(number).table.crash();
    former.at(number).disk.restart();
  }

  bool run_until(const std::function<bool()>& condition, Duration limit = 60s) {
    for (Duration passed{}; passed < limit && !condition(); passed += 1ms) step();
    return condition();
  }
  bool is_over() const {
    return std::all_of(movers.begin(), movers.end(),
                       [](const auto& each) { return each.second->is_over(); });
  }
  template <Request R>
  Result<typename R::Reply> ask(const R& request) {
    Envelope envelope = envelope_of(request, "lock");
    envelope.header.from = "client/1";
    envelope.header.request = ++last_request_;
    envelope.link = "peer/client";
    monitor.monitor->receive(std::move(envelope));
    REQUIRE(run_until([&] { return answer_.has_value(); }));
    return reply_as<typename R::Reply>(*std::exchange(answer_, std::nullopt));
  }

  LockReply held;
  LogIndex last = 0;
  size_t parts = 0;  // that reached the monitor
  LockHeads former;
  TestMonitor monitor{with_former_users()};
  std::map<MemberId, std::unique_ptr<FormerLock>> movers;

 private:
  void step() {
    monitor.bus.advance(1ms);
    for (auto& [number, mover] : movers) former.at(number).bus.advance(1ms);
    for (FakeBus::Sent& sent : monitor.bus.take_sent()) {
      if (sent.link == "peer/client") {
        answer_ = std::move(sent.envelope);
        continue;
      }
      for (auto& [number, mover] : movers) {
        if (sent.link != "peer/" + std::to_string(number)) continue;
        sent.envelope.link = kBroker;
        mover->receive(sent.envelope);
      }
    }
    for (auto& [number, mover] : movers) {
      for (FakeBus::Sent& sent : former.at(number).bus.take_sent()) deliver(number, sent);
    }
  }
  void deliver(MemberId from, FakeBus::Sent& sent) {
    sent.envelope.link = "peer/" + std::to_string(from);
    if (sent.link == kBroker) {
      parts += sent.envelope.header.type == Type::HandOver ? 1 : 0;
      return monitor.monitor->receive(std::move(sent.envelope));
    }
    for (auto& [number, mover] : movers) {
      const bool answers = sent.link == "peer/" + std::to_string(number);
      if (!answers && sent.link != former.at(number).endpoint()) continue;
      if (answers) sent.envelope.link = former.at(from).endpoint();
      return mover->receive(std::move(sent.envelope));
    }
  }

  uint64_t last_request_ = 0;
  std::optional<Envelope> answer_;
};

void check_all_there(Upgrade& test) {
  const auto locks = test.ask(ListLocks{});
  REQUIRE(locks.ok());
  REQUIRE(locks->locks.size() == 1);
  CHECK(locks->locks[0].lock == test.held.lock);
  CHECK(locks->locks[0].fence == test.held.fence);
  CHECK(locks->locks[0].owner == "client/1");
  // Numbers go on, although the new log is shorter.
  AcquireLock wish;
  wish.target.path = "/next";
  wish.owner = "client/9";
  const auto next = test.ask(wish);
  REQUIRE_MESSAGE(next.ok(), next.error().describe());
  CHECK(next->fence > test.last);
  CHECK(test.monitor.monitor->replica().applied() < next->fence);
  REQUIRE(test.ask(ReleaseLock{next->lock, "client/9"}).ok());
  const auto keys = test.ask(GetTicketKeys{});
  CHECK(keys.code() == Code::login_needed);  // there are users, and this one is nobody
}

}  // namespace

TEST_SUITE_BEGIN("locks");

TEST_CASE(
    "users and locks come into the log of the monitors, whichever majority of heads is there") {
  for (MemberId away = 0; away <= 3; ++away) {
    CAPTURE(away);
    Upgrade test;
    for (MemberId number = 1; number <= 3; ++number) {
      if (number != away) test.start(number);
    }
    REQUIRE(test.run_until([&] { return test.is_over(); }));
    CHECK(test.parts >= kEvents / 1024);
    check_all_there(test);
    // The last head comes later, and does no harm.
    if (away == 0) continue;
    test.start(away);
    REQUIRE(test.run_until([&] { return test.is_over(); }));
    check_all_there(test);
  }
}

TEST_CASE(
    "a hand-over that is interrupted anywhere begins anew, and nothing is lost or there twice") {
  for (const size_t until : {1, 2, 3}) {
    for (const bool of_monitor : {false, true}) {
      CAPTURE(until);
      CAPTURE(of_monitor);
      Upgrade test;
      for (MemberId number = 1; number <= 3; ++number) test.start(number);
      REQUIRE(test.run_until([&] { return test.parts >= until; }));
      if (of_monitor) {
        test.monitor.restart();
      } else {
        for (MemberId number = 1; number <= 3; ++number) test.kill(number);
        test.run_until([] { return false; }, 100ms);
        for (MemberId number = 1; number <= 3; ++number) test.start(number);
      }
      REQUIRE(test.run_until([&] { return test.is_over(); }));
      check_all_there(test);
    }
  }
}

TEST_SUITE_END();
