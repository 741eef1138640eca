// Shared links: who makes and lists them, what opens them, and how they end.
#include "messages/doors/shares.h"

#include "tests/actors/lock/test_lock.h"

namespace dfs {
namespace {

struct ShareBench : TestLock {
  ShareBench() {
    settings.key_of_keys = std::string(32, 'k');
    start();
    root = admin();
    REQUIRE(ask(AddUser{"ada", {"correct horse"}, Role::user, false}, root).ok());
    ada = ticket_of("ada", "correct horse");
  }
  SharedLink share(char letter, const std::string& password = {}, uint32_t visits_max = 0) {
    const auto link =
        ask(AddShare{code(letter), "/home/ada/x", 86'400'000, {password}, visits_max}, ada);
    REQUIRE_MESSAGE(link.ok(), link.error().describe());
    return *link;
  }
  static std::string code(char letter) { return std::string(kShareCodeBytes, letter); }
  Result<OpenedShare> open(char letter, const std::string& password = {}, Blob visit = {}) {
    return ask(OpenShare{code(letter), {password}, std::move(visit)});
  }

  std::string root;
  std::string ada;
};

}  // namespace

TEST_SUITE("accounts") {
  TEST_CASE("a shared link gives a ticket to read its path, until its owner ends it") {
    ShareBench bench;
    const SharedLink link = bench.share('a');
    const auto opened = bench.open('a');
    REQUIRE(opened.ok());
    const Ticket ticket = *unverified_ticket(opened->ticket.bytes);
    CHECK(ticket.below == "/home/ada/x");
    CHECK(ticket.read_only);
    CHECK(bench.open('b').code() == Code::not_found);
    CHECK(bench.ask(ListShares(), opened->ticket.bytes).code() == Code::denied);
    CHECK(bench.ask(ListShares(), bench.root)->links.empty());
    const auto list = bench.ask(ListShares(), bench.ada);
    REQUIRE(list->links.size() == 1);
    CHECK(list->links[0].code == link.code);
    CHECK(list->links[0].visits == 1);
    REQUIRE(bench.ask(EndSession{link.session}, bench.ada).ok());
    CHECK(bench.open('a', "", opened->visit).code() == Code::not_found);
    CHECK(bench.ask(ListSessions(), opened->ticket.bytes).code() == Code::login_needed);
  }

  TEST_CASE("a visit is counted once, proves nothing for another link, and ends") {
    ShareBench bench;
    bench.share('a', "", 2);
    bench.share('b', "secret");
    const auto first = bench.open('a');
    REQUIRE(first.ok());
    CHECK(bench.open('a', "", first->visit).ok());
    CHECK(bench.open('a').ok());
    CHECK(bench.open('a').code() == Code::expired);
    CHECK(bench.open('a', "", first->visit)->until_ms == first->until_ms);
    CHECK(bench.open('b', "", first->visit).code() == Code::denied);
    bench.bus.stand_still(13h);
    bench.bus.advance(5s);
    CHECK(bench.open('a', "", first->visit).code() == Code::expired);
    bench.bus.stand_still(12h);
    bench.bus.advance(5s);
    CHECK(bench.open('b', "secret").code() == Code::not_found);
  }

  TEST_CASE("wrong passwords take no visit, and slow down only their link") {
    ShareBench bench;
    bench.share('a', "secret", 1);
    bench.share('b', "secret");
    Code code = Code::denied;
    for (int i = 0; i < 20 && code == Code::denied; ++i) code = bench.open('a', "guess").code();
    CHECK(code == Code::busy);
    CHECK(bench.open('b', "secret").ok());
    bench.bus.advance(11s);
    CHECK(bench.open('a', "secret").ok());
  }

  TEST_CASE("strangers learn whether they may sign up") {
    ShareBench bench;
    CHECK_FALSE(bench.ask(GetSignUp())->open);
    REQUIRE(bench.ask(SetSignUp{true}, bench.root).ok());
    CHECK(bench.ask(GetSignUp())->open);
  }
}

}  // namespace dfs
