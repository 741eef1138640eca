#include "actors/accounts/passwords/password_forms.h"

#include <doctest/doctest.h>

#include "actors/accounts/passwords/password_queue.h"
#include "tests/broker/fake_bus.h"

using namespace dfs;
using namespace dfs::lock;

namespace {

Task<void> compare_forms(PasswordQueue* queue, std::string typed, PasswordHash hash,
                         std::optional<bool>* right) {
  const Result<bool> fits = DFS_AWAIT(queue->fits(std::move(typed), std::move(hash)));
  *right = fits && *fits;
}

// Whether `typed` opens the hash of exactly the bytes `stored`.
bool opens_hash_of(const std::string& stored, const std::string& typed) {
  FakeBus bus;
  PasswordQueue queue(bus, 1, 1);
  std::optional<bool> right;
  TaskScope scope;
  const auto hash = hash_password(stored, std::string(kSaltBytes, 's'), kCheapestPasswordCost);
  scope.spawn(compare_forms(&queue, typed, *hash, &right));
  bus.advance(std::chrono::seconds(1));
  REQUIRE(right.has_value());
  return *right;
}

}  // namespace

TEST_SUITE("accounts") {
  TEST_CASE("a password has plain spaces and composed characters, and keeps its case and width") {
    CHECK(normal_password("cafe\u0301") == "caf\u00e9");
    CHECK(normal_password("\u212b\u1112\u1161\u11ab") == "\u00c5\ud55c");
    CHECK(normal_password("a\u00a0b\u3000c\u1680") == "a b c ");
    for (const char* same : {"", " Two  Words\t", "\uff21\ufb01", "caf\xe9"}) {
      CHECK(normal_password(same) == same);
    }
    CHECK(password_forms("plain").size() == 1);
  }

  TEST_CASE("a password that was stored as it came still works") {
    for (const char* stored : {"cafe\u0301", "caf\u00e9", "a\u00a0b", "\u212b", "caf\xe9"}) {
      CHECK(opens_hash_of(stored, stored));
    }
    CHECK(opens_hash_of("cafe\u0301", "caf\u00e9"));
    CHECK(opens_hash_of("caf\u00e9", "cafe\u0301"));
    CHECK_FALSE(opens_hash_of("caf\u00e9", "cafe"));
  }
}
