#include "messages/crypto/short_ticket.h"

#include <doctest/doctest.h>

#include "messages/crypto/ticket_text.h"
#include "messages/encoding/hex.h"
#include "messages/ticket.h"

using namespace dfs;

namespace {

struct ShortTokens {
  SignKeys keys = make_sign_keys(std::string(kSeedBytes, 'a'));
  Ticket ticket;
  TicketJudge judge;

  ShortTokens() {
    ticket.cluster = std::string(32, 'c');
    ticket.key = 7;
    ticket.user = "ada";
    ticket.uid = ticket.gid = 1001;
    ticket.issued_ms = 1'700'000'000'000;
    ticket.expires_ms = ticket.issued_ms + 365ll * 86'400'000;
    ticket.session = UINT64_MAX;
    judge.learn(ticket.cluster, 1, {{7, Blob{keys.verify_key}}}, {});
  }
  std::string whole() const { return sign_ticket(ticket, keys.secret); }
  bool is_good(const std::string& bytes) { return judge.judge(bytes, ticket.issued_ms).ok(); }
};

}  // namespace

TEST_SUITE("messages") {
  TEST_CASE("a short token fits into a password and is the same ticket") {
    ShortTokens tokens;
    tokens.ticket.below = "/" + std::string(60, 'p');  // 64 bytes with the name
    tokens.ticket.uid = tokens.ticket.gid = 100'000;
    tokens.ticket.read_only = true;
    const std::string bytes = shortened_ticket(tokens.whole());
    CHECK(ticket_text(bytes).size() <= kShortTokenCharactersMax);
    CHECK(*ticket_of_text(ticket_text(bytes)) == tokens.whole());
    CHECK(same(*unverified_ticket(bytes), tokens.ticket));
    CHECK(tokens.is_good(bytes));
    CHECK(tokens.is_good(tokens.whole()));
    tokens.ticket.groups = {1, 70'000};
    tokens.ticket.role = Role::admin;
    CHECK(expanded_ticket(shortened_ticket(tokens.whole())) == tokens.whole());
  }

  TEST_CASE("the bytes of a short token stay as they are") {
    const ShortTokens tokens;
    const std::string bytes = shortened_ticket(tokens.whole());
    CHECK(
        to_hex(bytes.substr(0, bytes.size() - kSignatureBytes)) ==
        "c19cb0" + std::string(32, 'c') +
            "07a3616461cd03e9cd03e99001cf0000018bcfe56800cf0000000757b12c00cfffffffffffffffffa0c2");
  }

  TEST_CASE("a short token that is changed or cut is refused") {
    ShortTokens tokens;
    tokens.ticket.below = "/photos";
    const std::string bytes = shortened_ticket(tokens.whole());
    for (size_t at = 0; at < bytes.size(); ++at) {
      std::string changed = bytes;
      changed[at] ^= 1;
      CHECK_FALSE(tokens.is_good(changed));
      CHECK_FALSE(tokens.is_good(bytes.substr(0, at)));
    }
  }

  TEST_CASE("a ticket keeps its long form if the short one cannot say all of it") {
    ShortTokens tokens;
    tokens.ticket.others = ForOthers::all;
    CHECK(shortened_ticket(tokens.whole()) == tokens.whole());
    CHECK(shortened_ticket("no ticket") == "no ticket");
    CHECK_FALSE(expanded_ticket(tokens.whole()));
  }
}
