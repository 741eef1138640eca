#include "cli/commands/event_start.h"

#include <doctest/doctest.h>

using namespace dfs;
using namespace dfs::cli;

TEST_SUITE("cli") {
  TEST_CASE("events begin behind an entry, or with a time") {
    constexpr int64_t kNow = 1'700'000'000'000;
    CHECK(parse_event_start("0", kNow)->entry == LogIndex{0});
    CHECK(parse_event_start("4711", kNow)->entry == LogIndex{4711});
    CHECK_FALSE(parse_event_start("4711", kNow)->is_now());
    const auto age = parse_event_start("2h", kNow);
    REQUIRE(age.ok());
    CHECK_FALSE(age->entry.has_value());
    CHECK(age->time_ms == kNow - 2 * 3'600'000);
    // Of a day, all of it.
    CHECK(parse_event_start("2023-11-13T00:00:00Z", kNow)->time_ms == 1'699'833'600'000);
    CHECK(parse_event_start("entry:4711", kNow)->entry == LogIndex{4711});
    CHECK(parse_event_start("time:2h", kNow)->time_ms == kNow - 2 * 3'600'000);
    CHECK(parse_event_start("now", kNow)->time_ms == kNow);
    CHECK(EventStart().is_now());
  }

  TEST_CASE("what is neither, or still to come, is refused") {
    for (const char* text : {"", "-1", "monday", "2h3", "2999-01-01"}) {
      CAPTURE(std::string(text));
      CHECK(parse_event_start(text, 1'700'000'000'000).code() == Code::usage);
    }
  }

  TEST_CASE("a gap is told with the place where what is kept begins") {
    const Error gone{Code::expired, "gone", {{"first_kept", "40"}}, 0};
    CHECK(explained_gap(gone, "entry 7").text.find("--since 39") != std::string::npos);
    const Error other{Code::denied, "no", {}, 0};
    CHECK(explained_gap(other, "entry 7").text == "no");
  }
}
