// No client, role or issuer keeps the others from logging in.
#include <doctest/doctest.h>

#include "actors/accounts/outside/web_tokens.h"
#include "actors/accounts/passwords/password_queue.h"
#include "messages/reasons.h"
#include "tests/broker/fake_bus.h"

namespace dfs::lock {
namespace {

// A token is good if it equals the keys.
struct PlainJudge : WebTokenJudge {
  explicit PlainJudge(std::string its_source) : source(std::move(its_source)) {}
  std::string source_of_keys() const override { return source; }
  Result<std::string> fetch_keys() const override {
    ++fetches;
    if (told.empty()) return outside_refusal(reason::kProviderAway, "it is away");
    return told;
  }
  Result<std::string> subject_of(const std::string& token, const std::string& keys,
                                 int64_t) const override {
    if (token != keys) return outside_refusal(reason::kAnswer, "another key has signed it");
    return token;
  }

  std::string source;
  std::string told = "key";  // empty: the issuer fails
  mutable int fetches = 0;
};

// Jobs of the pool wait until the test runs them.
struct LogInCrowd {
  LogInCrowd() { bus.run_mode = FakeBus::RunMode::queued; }

  template <class Value>
  Task<void> count(std::string party, Task<Result<Value>> work) {
    const Result<Value> outcome = DFS_AWAIT(std::move(work));
    ++codes[party][outcome.code()];
  }
  void show(const std::string& role, const std::shared_ptr<PlainJudge>& judge,
            const char* token = "key") {
    scope.spawn(count(role, tokens.subject_of({role, judge, token})));
  }
  void run_jobs() {
    while (!bus.jobs.empty()) {
      bus.run_job();
      bus.advance();
    }
  }
  void check_room_for_bob(const std::function<void(const std::string&)>& ask) {
    for (int i = 0; i < 100; ++i) ask("ada");
    ask("bob");
    run_jobs();
    CHECK(codes["ada"][Code::busy] > 0);
    CHECK(codes["bob"][Code::ok] == 1);
  }

  FakeBus bus;
  WebTokens tokens{bus};
  std::map<std::string, std::map<Code, int>> codes;  // by party
  TaskScope scope;
};

}  // namespace

TEST_SUITE("accounts") {
  TEST_CASE_FIXTURE(LogInCrowd, "shares: a client leaves room among the checks of passwords") {
    PasswordQueue queue(bus, 1, 8);
    const auto hash = hash_password("right", std::string(kSaltBytes, 's'), kCheapestPasswordCost);
    check_room_for_bob([&](const std::string& party) {
      scope.spawn(count(party, queue.fits("right", *hash, party)));
    });
  }

  TEST_CASE_FIXTURE(LogInCrowd, "shares: a client leaves room among the questions to a server") {
    OutsideServer server(bus);
    const auto question = [] { return Result<void>(); };
    check_room_for_bob(
        [&](const std::string& party) { scope.spawn(count(party, server.ask(question, party))); });
  }

  TEST_CASE_FIXTURE(LogInCrowd, "shares: a role leaves room among the tokens that wait") {
    for (const char* source : {"", "issuer"}) {
      const auto judge = std::make_shared<PlainJudge>(source);
      codes.clear();
      check_room_for_bob([&](const std::string& role) { show(role, judge); });
    }
  }

  TEST_CASE_FIXTURE(LogInCrowd, "shares: a silent issuer holds up only its own roles") {
    const auto silent = std::make_shared<PlainJudge>("silent");
    for (int i = 0; i < 100; ++i) show("ci", silent);
    const auto unanswered = std::exchange(bus.jobs, {});
    CHECK(unanswered.size() == 1);
    show("pods", std::make_shared<PlainJudge>(""));
    show("site", std::make_shared<PlainJudge>("other"));
    run_jobs();
    CHECK(codes["pods"][Code::ok] == 1);
    CHECK(codes["site"][Code::ok] == 1);
  }

  TEST_CASE_FIXTURE(LogInCrowd, "the keys of an issuer outlive its failure, but not their end") {
    const auto judge = std::make_shared<PlainJudge>("issuer");
    const auto takes_after = [&](Duration time, const char* token) {
      bus.advance(time);
      codes.clear();
      show("ci", judge, token);
      run_jobs();
      return codes["ci"][Code::ok] == 1;
    };
    CHECK(takes_after({}, "key"));
    judge->told.clear();
    CHECK_FALSE(takes_after(WebTokens::kAskedEach, "wrong"));
    CHECK_FALSE(takes_after({}, "wrong"));
    CHECK(takes_after({}, "key"));
    CHECK(judge->fetches == 2);
    CHECK(takes_after(WebTokens::kKeysFresh, "key"));
    CHECK_FALSE(takes_after(WebTokens::kKeysKept, "key"));
    judge->told = "second";
    CHECK(takes_after(WebTokens::kAskedEach, "second"));
    judge->told = "third";
    CHECK_FALSE(takes_after(WebTokens::kKeysFresh, "second"));
  }
}

}  // namespace dfs::lock
