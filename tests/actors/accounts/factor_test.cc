// The second factor, in virtual time.
#include "actors/accounts/passwords/one_time_codes.h"
#include "messages/reasons.h"
#include "messages/teams/second_factor.h"
#include "tests/actors/lock/test_lock.h"

namespace dfs::lock {

namespace {

// The administrator has a factor.
struct GuardedLock : TestLock {
  GuardedLock() {
    start();
    former = admin();
    token = ask(AddServiceToken{"", "a day", "", false, 86'400'000}, former)->ticket.bytes;
    password.bytes = first_password + "!";
    secret = ask(ManageFactor{FactorAction::begin, "admin", password})->secret;
    made = *ask(ManageFactor{FactorAction::confirm, "admin", password, code(), secret});
  }
  std::string code(int steps = 0) const {
    return code_at(secret, replica->time_ms() + steps * kCodeStepMs);
  }
  // The reason of the refusal, or "in".
  std::string enter(const std::string& given, uint64_t request = 0) {
    Result<TicketReply> reply = ask(LogIn{"admin", password, given}, {}, request);
    return reply ? "in" : reply.error().cause["reason"];
  }

  std::string former;
  std::string token;
  Blob password;
  std::string secret;
  FactorState made;
};

}  // namespace

TEST_SUITE("accounts") {
  TEST_CASE("factor: a code fits its own period and both neighbours") {
    const std::string secret = "GEZDGNBVGY3TQOJQGEZDGNBVGY3TQOJQ";
    const std::string code = code_at(secret, 100 * kCodeStepMs);
    for (int64_t now = 98; now <= 102; ++now) {
      CHECK(step_of_code(secret, code, now * kCodeStepMs) == (now == 98 || now == 102 ? 0u : 100u));
    }
    CHECK(step_of_code("no base32!", "", kCodeStepMs) == 0);
    ManageFactor request{
        FactorAction::confirm, "ada", {"a password"}, std::string(64, '1'), secret};
    CHECK(request.invalid() == nullptr);
    request.code += '1';
    CHECK(request.invalid() != nullptr);
  }

  TEST_CASE("factor: a code works once, also after a restart, but a request may be repeated") {
    GuardedLock test;
    CHECK(test.enter("") == "code-needed");
    uint64_t request = 5000;
    for (const std::string& code : {test.code(1), test.made.recovery.at(9)}) {
      test.last_request = request += 1000;
      CHECK(test.enter(code, request) == "in");
      CHECK(test.enter(code, request) == "in");
      test.kill();
      test.start();
      CHECK(test.enter(code) == "code");
    }
    CHECK(test.enter(test.code()) == "code");
    CHECK(test.ask(ManageFactor(), test.token)->recovery_left == 9);
  }

  TEST_CASE("factor: after ten wrong codes only those for recovery work for a while") {
    GuardedLock test;
    for (int i = 0; i < 10; ++i) CHECK(test.enter(test.code(5 + i)) == "code");
    CHECK(test.enter(test.code(1)) == "throttled");
    CHECK(test.enter(test.made.recovery.at(0)) == "in");
    CHECK(test.enter(test.code(1)) == "throttled");
    test.bus.advance(5min);
    CHECK(test.enter(test.code()) == "in");
  }

  TEST_CASE("factor: neither a token nor the password gets around it") {
    GuardedLock test;
    CHECK(test.ask(ListSessions(), test.former).code() == Code::login_needed);
    const ChangePassword change{test.password, {"another password"}};
    CHECK(test.ask(change, test.token).error().has_reason(reason::kCodeNeeded));
    CHECK(test.ask(ManageFactor{FactorAction::reset, "admin"}, test.token).code() == Code::denied);
    ManageFactor request{FactorAction::remove, "admin", test.password};
    CHECK(test.ask(request).code() == Code::denied);
    request.action = FactorAction::confirm;
    request.secret = test.secret = std::string(kFactorSecretLetters, 'A');
    request.code = test.code(1);
    CHECK(test.ask(request).code() == Code::exists);
  }
}

}  // namespace dfs::lock
