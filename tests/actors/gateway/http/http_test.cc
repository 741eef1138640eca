#include "actors/gateway/http/http.h"

#include <doctest/doctest.h>

#include <optional>

using namespace dfs;
using namespace dfs::gateway;

namespace {

// Reads once, and keeps what came.
Task<void> read_into(RequestBody* body, size_t size, std::optional<std::string>* out) {
  Task<std::string> reading = body->read(size);
  std::string bytes = co_await reading;
  *out = std::move(bytes);
}

}  // namespace

TEST_SUITE("gateway") {
  TEST_CASE("an address is decoded once, into any bytes that a name may have") {
    CHECK(*decoded("/a%20b%2Fc") == "/a b/c");
    CHECK(*decoded("/Gr%C3%B6%C3%9Fe") == "/Größe");
    CHECK(*decoded("%2525") == "%25");
    CHECK(*decoded("/caf%E9") == "/caf\xe9");
    for (const char* const bad : {"%", "%4", "%zz", "a%00", "a%0a", "%7f"}) {
      CHECK_MESSAGE(decoded(bad).code() == Code::invalid, bad);
    }
  }

  TEST_CASE("what is encoded is decoded to the same") {
    const std::string name = "a/ü?&#%\"<>'";
    CHECK(encoded(name).find_first_of("/?&#\"<>'") == std::string::npos);
    CHECK(*decoded(encoded(name)) == name);
    CHECK(encoded_path("/a b/c") == "/a%20b/c");
  }

  TEST_CASE("a reader of a body gets all it asked for, or what there was at the end") {
    RequestBody body(8);
    std::optional<std::string> first, second;
    TaskScope scope;
    scope.spawn(read_into(&body, 3, &first));
    CHECK(body.take("ab"));
    CHECK_FALSE(first);
    CHECK(body.take("cdef"));
    CHECK(*first == "abc");
    scope.spawn(read_into(&body, 10, &second));
    CHECK_FALSE(second);
    body.end();
    CHECK(*second == "def");
  }

  TEST_CASE("a body that nobody reads takes no more, and says when it does again") {
    RequestBody body(RequestBody::kUnknownSize);
    bool room = false;
    body.room = [&] { room = true; };
    const std::string piece(100'000, 'x');
    size_t taken = 0;
    while (body.take(piece)) taken += piece.size();
    CHECK(taken < 1'000'000);
    std::optional<std::string> read;
    TaskScope scope;
    scope.spawn(read_into(&body, taken, &read));
    CHECK(read->size() == taken);
    CHECK(room);
    CHECK(body.take(piece));
  }
}
