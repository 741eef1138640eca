// Limits of what heads tell each other about their addresses.
#include "messages/heads.h"

#include <doctest/doctest.h>

namespace dfs {

TEST_SUITE("messages") {
  TEST_CASE("GreetHead: a place as in AddHead, or none") {
    const auto with = [](auto change) {
      GreetHead greeting{{"c", 2, std::string(32, 'a'), 1, "tcp://h:3", "tcp://h:0", 7}};
      change(greeting.from);
      const char* const why = greeting.invalid();
      return std::string(why == nullptr ? "" : why);
    };
    CHECK(with([](HeadPlace&) {}) == "");
    CHECK(with([](HeadPlace& from) { from = {}; }) == "");
    CHECK(with([](HeadPlace& from) { from.uuid.clear(); }) == "uuid is not 32 hex digits");
    CHECK(with([](HeadPlace& from) { from.endpoint.clear(); }) == "endpoint is empty or long");
    CHECK(with([](HeadPlace& from) { from.broker += "#plain"; }) != "");
  }
}

}  // namespace dfs
