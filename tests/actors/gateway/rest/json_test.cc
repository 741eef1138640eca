#include "actors/gateway/rest/json.h"

#include <doctest/doctest.h>

#include "actors/gateway/rest/schema.h"
#include "actors/gateway/rest/views.h"

using namespace dfs;
using namespace dfs::gateway;

TEST_SUITE("gateway") {
  TEST_CASE("JSON becomes the struct that its fields name") {
    const auto order =
        from_json<MoveOrder>(R"( {"from":"/a\u00fc\ud83d\ude00","more":[1,{"x":null}],)"
                             R"("to" : "\/b", "replace":true} )");
    REQUIRE(order);
    CHECK(order->from == "/aü😀");
    CHECK(order->to == "/b");
    CHECK(order->replace);
    CHECK(from_json<ShareOrder>(R"({"expires_ms":-5})")->expires_ms == -5);
    CHECK(from_json<ShareOrder>(R"({"expires_ms":null})")->expires_ms == 0);
  }

  TEST_CASE("what is no JSON, or of the wrong type, is malformed") {
    for (const std::string bad :
         {"", "{", "{}x", "[1,]", R"({"from" "/a"})", R"({"from":'a'})", R"({"a":01x})",
          R"("\ud800")", R"("\x")", "\"\x01\"", "\"\xff\"", "nul", "1e999", "{\"a\":1,}"}) {
      CHECK_MESSAGE(msgpack_of(bad).code() == Code::malformed, bad);
    }
    CHECK(msgpack_of(std::string(100, '[')).code() == Code::malformed);
    CHECK(from_json<ShareOrder>(R"({"expires_ms":"soon"})").code() == Code::malformed);
    CHECK(from_json<MoveOrder>(R"({"from":"/a"})").code() == Code::malformed);
  }

  TEST_CASE("a schema lists the fields of a struct and of those inside it") {
    CHECK(schema_of<ShareOrder>() ==
          R"({"type":"object","properties":{"expires_ms":{"type":"integer"}}})");
    CHECK(schema_of<ListView>().find(R"("entries":{"type":"array","items":{"type":"object")") !=
          std::string::npos);
  }
}
