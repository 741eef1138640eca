// Lost passwords, names that are used again, and certificates that end.
#include "actors/accounts/endings.h"
#include "actors/table/mem_table.h"
#include "tests/actors/lock/test_lock.h"

using namespace dfs;

TEST_SUITE("accounts") {
  TEST_CASE("only a head replaces a lost password") {
    TestLock test;
    test.start();
    const std::string admin = test.admin();
    const ResetPassword request{"admin", Blob{"found again"}};
    for (const char* from : {"client/1", "head", "storage/7", "agent/h1", ""}) {
      CAPTURE(from);
      CHECK(test.ask(request, admin, 0, from).code() == Code::denied);
    }
    CHECK(test.ask(ResetPassword{"admin", Blob{"short"}}, {}, 0, "head/1").code() != Code::ok);
    REQUIRE(test.ask(request, {}, 0, "head/1").ok());
    CHECK(test.ask(LogIn{"admin", request.password})->must_change);
    CHECK(test.ask(ListUsers{}, admin).code() == Code::login_needed);
  }

  TEST_CASE("a user learns the former uids of their own name only") {
    TestLock test;
    test.start();
    const std::string admin = test.admin();
    REQUIRE(test.ask(AddUser{"ada", Blob{"correct horse"}, Role::user, false}, admin).ok());
    CHECK(test.ask(GetFormerUids{"ada"}, admin)->uids.empty());
    REQUIRE(test.ask(RemoveUser{"ada"}, admin).ok());
    REQUIRE(test.ask(AddUser{"ada", Blob{"correct horse"}, Role::user, false}, admin).ok());
    const std::string ada = test.ticket_of("ada", "correct horse");
    CHECK(test.ask(GetFormerUids{"ada"}, ada)->uids == std::vector<uint32_t>{1000});
    CHECK(test.ask(GetFormerUids{"admin"}, ada).code() == Code::denied);
    CHECK(test.ask(GetFormerUids{"ada"}).code() == Code::login_needed);
  }

  TEST_CASE("a note of a certificate has limits") {
    CHECK(NoteCertificate{65535, 1}.invalid() == nullptr);
    CHECK(NoteCertificate{0, 1}.invalid() != nullptr);
    CHECK(NoteCertificate{65536, 1}.invalid() != nullptr);
    CHECK(NoteCertificate{443, 0}.invalid() != nullptr);
  }

  TEST_CASE("one host fills no list of certificates, and a silent gateway is forgotten") {
    MemTable table;
    Rows rows(table);
    lock::Endings endings;
    const Instant begun{};
    for (uint32_t port = 1; port <= 100; ++port) endings.note_certificate("a", {port, 5}, begun);
    endings.note_certificate("b", {443, 4}, begun);
    endings.note_certificate("c", {443, 2 * kEndingSoonMs}, begun);
    const auto soon = endings.soon(rows, 10, 1000, begun);
    REQUIRE(soon->size() == 9);
    CHECK(soon->front().name == "b:443");
    CHECK(endings.soon(rows, 10, 1000, begun + std::chrono::minutes(1))->empty());
  }
}
