#include "cli/parsing/moment.h"

#include <doctest/doctest.h>

#include <cstdlib>
#include <ctime>

#include "cli/terminal/words.h"

using namespace dfs;
using namespace dfs::cli;

namespace {

constexpr int64_t kNow = 1'769'861'730'500;  // 2026-01-31T12:15:30.500Z
constexpr int64_t kHour = 3'600'000;

// Two hours east of Greenwich, without summer time.
struct Zone {
  Zone() {
    setenv("TZ", "TST-2", 1);
    tzset();
  }
  ~Zone() {
    unsetenv("TZ");
    tzset();
  }
};

int64_t time_of(const char* text) {
  const auto moment = parse_moment(text, kNow);
  REQUIRE_MESSAGE(moment.ok(), text);
  CHECK(moment->index == 0);
  return moment->time_ms;
}

}  // namespace

TEST_SUITE_BEGIN("cli");

TEST_CASE("a moment is a log entry, an age or a time") {
  const Zone zone;
  CHECK(parse_moment("4711", kNow)->index == 4711);
  CHECK(parse_moment("4711", kNow)->time_ms == 0);
  CHECK(time_of("2h") == kNow - 2 * kHour);
  CHECK(time_of("2h ago") == kNow - 2 * kHour);
  CHECK(time_of("90s") == kNow - 90'000);
  CHECK(time_of("3d") == kNow - 72 * kHour);
}

TEST_CASE("a time is local or UTC, and means the end of what it names") {
  const Zone zone;
  const int64_t second = kNow - 500;
  CHECK(time_of("2026-01-31T12:15:30.500Z") == kNow);
  CHECK(time_of("2026-01-31 12:15:30Z") == second + 999);
  CHECK(time_of("2026-01-31 14:15:30") == second + 999);
  CHECK(time_of("14:15:29") == second - 1);
  CHECK(time_of("14:14") == second - 30'001);
  CHECK(time_of("14:15") == second - 30'000 + 59'999);  // not over yet
  CHECK(time_of("2026-01-30") == time_of("2026-01-30 23:59:59"));
  CHECK(time_of("2026-01-31") == time_of("2026-01-30") + 24 * kHour);
}

TEST_CASE("a time begins with the first moment of what it names") {
  const Zone zone;
  CHECK(parse_time("2026-01-31T12:34:56Z", kNow)->first_ms == 1'769'862'896'000);
  CHECK(parse_time("2026-01-31 12:34Z", kNow)->first_ms == 1'769'862'840'000);
  CHECK(parse_time("2026-01-31Z", kNow)->first_ms == 1'769'817'600'000);
  CHECK(parse_time("2026-01-31", kNow)->first_ms == 1'769'817'600'000 - 2 * kHour);
  CHECK(parse_time("90m", kNow)->first_ms == kNow - 90 * 60'000);
  CHECK(parse_time("4711", kNow).code() == Code::usage);
}

TEST_CASE("times are read as people write them, and as programs print them") {
  const Zone zone;
  constexpr int64_t kDay = 24 * kHour;
  const int64_t midnight = 1'769'817'600'000 - 2 * kHour;  // of the 31st here
  const struct {
    const char* text;
    int64_t first_ms;
  } cases[] = {
      {"now", kNow},
      {"NOW", kNow},
      {"5 min ago", kNow - 300'000},
      {"5 Min Ago", kNow - 300'000},
      {"An Hour ago", kNow - kHour},
      {"an hour ago", kNow - kHour},
      {"1w", kNow - 7 * kDay},
      {"1 week ago", kNow - 7 * kDay},
      {"2 days 3 hours ago", kNow - 51 * kHour},
      {"today", midnight},
      {"yesterday", midnight - kDay},
      {"Yesterday at 10:15", midnight - kDay + 10 * kHour + 900'000},
      {"10:15 yesterday", midnight - kDay + 10 * kHour + 900'000},
      {"3pm", midnight + 15 * kHour},
      {"12:30 AM", midnight + 1'800'000},
      {"Dec 21", midnight - 41 * kDay},
      {"21 December", midnight - 41 * kDay},
      {"Dec 21 10:15", midnight - 41 * kDay + 10 * kHour + 900'000},
      {"Feb 1", midnight - 364 * kDay},  // the last one
      {"21.12.2025", midnight - 41 * kDay},
      {"21/12/2025", midnight - 41 * kDay},
      {"12/21/2025", midnight - 41 * kDay},
      {"12/12/2025", midnight - 50 * kDay},
      {"21/12", midnight - 41 * kDay},
      {"2025/12/21", midnight - 41 * kDay},
      {"2025-12", midnight - 61 * kDay},
      {"December 2025", midnight - 61 * kDay},
      {"2026-01-31T10:15+02:00", midnight + 10 * kHour + 900'000},
      {"2026-01-31 10:15:30.123456789 +0100", midnight + 11 * kHour + 930'123},
      {"2026-01-31 03:15 -0500", midnight + 10 * kHour + 900'000},
      {"2026-01-31t08:15:00z", midnight + 10 * kHour + 900'000},
      {"Sat Jan 31 08:15:00 UTC 2026", midnight + 10 * kHour + 900'000},
      {"Sat, 31 Jan 2026 09:15:00 +0100", midnight + 10 * kHour + 900'000},
      {"Sat Jan 31 10:15:00 TST 2026", midnight + 10 * kHour + 900'000},
      {"@1769861730", kNow - 500},
  };
  for (const auto& each : cases) {
    CAPTURE(each.text);
    const auto& [text, first_ms] = each;
    const auto span = parse_time(text, kNow);
    REQUIRE(span.ok());
    CHECK(span->first_ms == first_ms);
  }
  CHECK(parse_time("2026-01-31 10:15:30.123456789 +0100", kNow)->first_ns == 456'789);
  CHECK(parse_time("2026-01-31 10:15:30.5", kNow)->first_ns == 0);
  CHECK(parse_time("2025-12", kNow)->last_ms == midnight - 30 * kDay - 1);
  CHECK(time_of("yesterday") == midnight - 1);
  CHECK(time_of("time:2026-01-30") == midnight - 1);
  CHECK(parse_moment("entry:4711", kNow)->index == 4711);
}

TEST_CASE("a date that may be two is refused with both") {
  const Zone zone;
  const struct {
    const char *text, *one, *other;
  } cases[] = {
      {"03/04/2026", "3 April (2026-04-03)", "4 March (2026-03-04)"},
      {"3-4-2026", "3 April (2026-04-03)", "4 March (2026-03-04)"},
      {"03/04", "3 April (\"3 April\")", "4 March (\"4 March\")"},
      {"5M", "5m", "5mo"},
      {"time:01/02/2026 10:15", "1 February (2026-02-01)", "2 January (2026-01-02)"},
  };
  for (const auto& each : cases) {
    CAPTURE(each.text);
    const auto& [text, one, other] = each;
    for (const auto& moment : {parse_moment(text, kNow), parse_moment_or_snapshot(text, kNow)}) {
      REQUIRE_FALSE(moment.ok());
      CHECK(moment.code() == Code::usage);
      CHECK(moment.error().text.find(one) != std::string::npos);
      CHECK(moment.error().text.find(other) != std::string::npos);
    }
  }
}

TEST_CASE("a day of the change to summer time has 23 hours") {
  setenv("TZ", "CET-1CEST,M3.5.0,M10.5.0/3", 1);
  const auto day = parse_time("2026-03-29", 1'775'000'000'000);
  unsetenv("TZ");
  tzset();
  CHECK(day->last_ms - day->first_ms + 1 == 23 * kHour);
}

TEST_CASE("what is no moment, or still to come, is refused with what would be one") {
  const Zone zone;
  for (const char* text : {"",
                           "0",
                           "monday",
                           "25:00",
                           "12:60",
                           "2026-13-01",
                           "2026-04-31",
                           "2026-01-32",
                           "2026-01-31x",
                           "2026-01-31T",
                           "12:15:30.",
                           "-2h",
                           "99999999999999999999999",
                           "ago",
                           "d",
                           " 2h",
                           "2026-01-31 10:15 11:15",
                           "30 Feb",
                           "12/2026/01",
                           "1/2/26",
                           "13pm",
                           "time:",
                           "time:4711",
                           "entry:2h",
                           "2026-01-31 10:15 XYZ",
                           "2026-01-30 2026-01-30",
                           "@",
                           "Jan"}) {
    CAPTURE(text);
    const auto moment = parse_moment(text, kNow);
    REQUIRE_FALSE(moment.ok());
    CHECK(moment.code() == Code::usage);
    CHECK(moment.error().text.find("2026-01-31 10:15:30") != std::string::npos);
  }
  for (const char* text : {"14:16", "2026-02-01", "2999-01-01 10:00", "14:15:31"}) {
    const auto moment = parse_moment(text, kNow);
    REQUIRE_FALSE_MESSAGE(moment.ok(), text);
    CHECK(moment.error().text.find("still to come") != std::string::npos);
  }
}

TEST_CASE("a snapshot is a moment too, unless its name reads like another one") {
  const Zone zone;
  CHECK(parse_moment_or_snapshot("monday", kNow)->snapshot == "monday");
  CHECK(parse_moment_or_snapshot("snapshot:4711", kNow)->snapshot == "4711");
  CHECK(parse_moment_or_snapshot("4711", kNow)->index == 4711);
  CHECK(parse_moment_or_snapshot("2h", kNow)->time_ms == kNow - 2 * kHour);
  CHECK(shown(*parse_moment_or_snapshot("monday", kNow)) == "of snapshot monday");
  for (const char* text : {"", "25:00", "2026-13-01", "-2h", "2999-01-01", "snapshot:"}) {
    CAPTURE(text);
    CHECK(parse_moment_or_snapshot(text, kNow).code() == Code::usage);
  }
  CHECK(parse_moment_or_snapshot(std::string(255, 'n'), kNow).ok());
  CHECK(parse_moment_or_snapshot(std::string(256, 'n'), kNow).code() == Code::usage);
}

TEST_CASE("the name of a snapshot is advised so that it cannot mean a moment") {
  const Zone zone;
  const struct {
    const char *name, *typed;
  } cases[] = {{"monday", "monday"},
               {"2026-01-31", "snapshot:2026-01-31"},
               {"4711", "snapshot:4711"},
               {"yesterday", "snapshot:yesterday"},
               {"2h", "snapshot:2h"},
               {"two words", "'two words'"},
               {"it's", "'it'\\''s'"},
               {"-x", "snapshot:-x"},
               {"snapshot:a", "snapshot:snapshot:a"},
               {"time:x", "snapshot:time:x"},
               {"a\nb", "$'a\\nb'"}};
  for (const auto& [name, typed] : cases) {
    CHECK(typed_snapshot(name, kNow) == typed);
    // What a shell makes of it means that snapshot.
    const auto words = split_words(typed);
    REQUIRE(words.ok());
    CHECK(parse_moment_or_snapshot(words->front(), kNow)->snapshot == name);
  }
  CHECK(may_be_snapshot("2h", *parse_moment("2h", kNow)));
  CHECK_FALSE(may_be_snapshot("time:2h", *parse_moment("time:2h", kNow)));
}

TEST_SUITE_END();
