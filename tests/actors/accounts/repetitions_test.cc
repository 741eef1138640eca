#include "messages/teams/groups.h"
#include "tests/actors/lock/test_lock.h"

using namespace dfs;

namespace {

constexpr uint64_t kRequest = 77;

// The log has two administrators, so either one may change or remove itself.
struct TwoAdministrators : TestLock {
  TwoAdministrators() {
    start();
    other = admin();
    REQUIRE(ask(AddUser{"ada", Blob{"correct horse"}, Role::admin, false}, other).ok());
    ada = ticket_of("ada", "correct horse");
  }

  template <Request R>
  void check_answered_twice(const R& request) {
    const auto first = ask(request, ada, kRequest);
    REQUIRE(first.ok());
    REQUIRE(ask(ListUsers{}, ada).code() == Code::login_needed);
    const auto again = ask(request, ada, kRequest);
    REQUIRE(again.ok());
    CHECK(encode(*again) == encode(*first));
    CHECK(ask(request, ada).code() == Code::login_needed);
  }

  std::string other;
  std::string ada;
  const ChangePassword change{Blob{"correct horse"}, Blob{"battery staple"}};
};

}  // namespace

TEST_SUITE("accounts") {
  TEST_CASE("a repeated change of the password gets the new ticket, also from the next leader") {
    TwoAdministrators test;
    const auto first = test.ask(test.change, test.ada, kRequest);
    REQUIRE(first.ok());
    SUBCASE("the same leader") {}
    SUBCASE("after a restart") {
      test.kill();
      test.start();
    }
    const auto again = test.ask(test.change, test.ada, kRequest);
    REQUIRE(again.ok());
    CHECK(again->ticket.bytes == first->ticket.bytes);
    CHECK(test.ask(ListUsers{}, again->ticket.bytes).ok());
  }

  TEST_CASE("an ended ticket and the number of a request give nobody else the new ticket") {
    TwoAdministrators test;
    REQUIRE(test.ask(test.change, test.ada, kRequest).ok());
    const ChangePassword guess{test.change.old_password, Blob{"the thief's own"}};
    CHECK(test.ask(guess, test.ada, kRequest).code() == Code::denied);
    CHECK(test.ask(LogIn{"ada", guess.new_password}).code() == Code::denied);
    CHECK(test.ask(test.change, test.ada, kRequest, "client/2").code() == Code::login_needed);
    CHECK(test.ask(LogOut{}, test.ada, kRequest).code() == Code::login_needed);
    CHECK(test.ask(ListUsers{}, test.ada, kRequest).code() == Code::login_needed);
    std::string forged = test.ada;
    forged.back() ^= 1;
    CHECK(test.ask(test.change, forged, kRequest).code() == Code::login_needed);

    // This user's new password is right, but the remembered ticket is not theirs.
    const ChangePassword own{Blob{test.first_password + "!"}, Blob{"another password"}};
    REQUIRE(test.ask(own, test.other).ok());
    CHECK(test.ask(own, test.other, kRequest).code() == Code::denied);
  }

  TEST_CASE("each change that ends its own ticket gets the first answer again") {
    TwoAdministrators test;
    SUBCASE("a log-out") {
      test.check_answered_twice(LogOut{true});
    }
    SUBCASE("the end of the session") {
      test.check_answered_twice(EndSession{unverified_ticket(test.ada)->session});
    }
    SUBCASE("another role") {
      ChangeUser request;
      request.user = "ada";
      request.set_role = true;
      test.check_answered_twice(request);
    }
    SUBCASE("the removal of the user") {
      test.check_answered_twice(RemoveUser{"ada"});
    }
    SUBCASE("one group less") {
      REQUIRE(test.ask(ChangeGroup{GroupAction::add, "team", {"ada"}}, test.other).ok());
      test.ada = test.ticket_of("ada", "correct horse");
      test.check_answered_twice(ChangeGroup{GroupAction::remove_members, "team", {"ada"}});
    }
  }
}
