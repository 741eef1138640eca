#include "actors/gateway/http/conditions.h"

#include <doctest/doctest.h>

#include "actors/gateway/http/http_time.h"

using namespace dfs;
using namespace dfs::gateway;

namespace {

constexpr int64_t kNow = 1'790'000'000'000;     // in September 2026
constexpr int64_t kModified = 784'111'777'000;  // Sun, 06 Nov 1994 08:49:37 GMT
constexpr const char* kEarlier = "Sun, 06 Nov 1994 08:49:36 GMT";
constexpr const char* kSame = "Sun, 06 Nov 1994 08:49:37 GMT";
const Selected kFile{"\"7-1\"", kModified + 900};

using Headers = std::map<std::string, std::string, std::less<>>;

Result<gateway::Verdict> judged(const char* method, Headers headers,
                                const std::optional<Selected>& there = kFile) {
  HttpRequest request;
  request.method = method;
  request.headers = std::move(headers);
  return judge_conditions(request, there, kNow);
}

}  // namespace

TEST_SUITE("gateway") {
  TEST_CASE("entity tags are compared one by one, weak ones as RFC 9110 says") {
    struct Case {
      const char* list;
      bool strong, weak;
    };
    for (const Case& each : {Case{"*", true, true},
                             {"\"7-1\"", true, true},
                             {"W/\"7-1\"", false, true},
                             {"\"7-10\"", false, false},
                             {"\"17-1\"", false, false},
                             {"\"a\", \"7-1\"", true, true},
                             {"\"a\" ,\t\"7-1\" ,", true, true},
                             {"\"a,\"7-1\"", false, false},
                             {"\"a, 7-1\"", false, false},
                             {"\"a\" \"7-1\"", false, false},
                             {"7-1", false, false},
                             {"", false, false}}) {
      CAPTURE(each.list);
      CHECK(names_etag(each.list, kFile.etag, Comparison::strong) == each.strong);
      CHECK(names_etag(each.list, kFile.etag, Comparison::weak) == each.weak);
    }
  }

  TEST_CASE("conditions are judged in the order of RFC 9110, 13.2.2") {
    for (const char* const method : {"GET", "HEAD", "PUT", "DELETE"}) {
      const bool looks = method[0] == 'G' || method[0] == 'H';
      const gateway::Verdict named =
          looks ? gateway::Verdict::not_modified : gateway::Verdict::failed;
      CAPTURE(method);
      CHECK(*judged(method, {}) == gateway::Verdict::holds);
      CHECK(*judged(method, {{"if-match", "\"7-1\""}}) == gateway::Verdict::holds);
      CHECK(*judged(method, {{"if-match", "W/\"7-1\""}}) == gateway::Verdict::failed);
      CHECK(*judged(method, {{"if-match", "\"7-2\""}}) == gateway::Verdict::failed);
      CHECK(*judged(method, {{"if-none-match", "*"}}) == named);
      CHECK(*judged(method, {{"if-none-match", "\"x\", W/\"7-1\""}}) == named);
      CHECK(*judged(method, {{"if-none-match", "\"7-2\""}}) == gateway::Verdict::holds);
      CHECK(*judged(method, {{"if-unmodified-since", kSame}}) == gateway::Verdict::holds);
      CHECK(*judged(method, {{"if-unmodified-since", kEarlier}}) == gateway::Verdict::failed);
      CHECK(*judged(method, {{"if-unmodified-since", "yesterday"}}) == gateway::Verdict::holds);
      // The tag goes before the date.
      CHECK(*judged(method, {{"if-match", "\"7-1\""}, {"if-unmodified-since", kEarlier}}) ==
            gateway::Verdict::holds);
      CHECK(*judged(method, {{"if-none-match", "\"7-2\""}, {"if-modified-since", kSame}}) ==
            gateway::Verdict::holds);
      // What a date says of a change is for those who look alone.
      CHECK(*judged(method, {{"if-modified-since", kSame}}) ==
            (looks ? gateway::Verdict::not_modified : gateway::Verdict::holds));
      CHECK(*judged(method, {{"if-modified-since", kEarlier}}) == gateway::Verdict::holds);
    }
  }

  TEST_CASE("of what is not there, * is not true, and no tag") {
    CHECK(*judged("PUT", {{"if-match", "*"}}, std::nullopt) == gateway::Verdict::failed);
    CHECK(*judged("PUT", {{"if-match", "\"7-1\""}}, std::nullopt) == gateway::Verdict::failed);
    CHECK(*judged("PUT", {{"if-none-match", "*"}}, std::nullopt) == gateway::Verdict::holds);
    CHECK(*judged("PUT", {{"if-unmodified-since", kEarlier}}, std::nullopt) ==
          gateway::Verdict::holds);
    // A directory is there, and has no tag.
    CHECK(*judged("DELETE", {{"if-match", "*"}}, Selected{"", 0}) == gateway::Verdict::holds);
    CHECK(*judged("DELETE", {{"if-match", "\"\""}}, Selected{"", 0}) == gateway::Verdict::failed);
  }

  TEST_CASE("a change that names no entity tags is refused, not done") {
    CHECK(judged("PUT", {{"if-none-match", "7-1"}}).code() == Code::invalid);
    CHECK(judged("DELETE", {{"if-match", ""}}).code() == Code::invalid);
    CHECK(*judged("GET", {{"if-none-match", "7-1"}}) == gateway::Verdict::holds);
  }

  TEST_CASE("dates come in three formats, and two digits are a year near by") {
    const int64_t seconds = kModified / 1000;
    CHECK(http_date(kModified + 999) == kSame);
    CHECK(http_date(-1) == "Wed, 31 Dec 1969 23:59:59 GMT");
    CHECK(seconds_of_date(kSame, kNow) == seconds);
    CHECK(seconds_of_date("Sunday, 06-Nov-94 08:49:37 GMT", kNow) == seconds);
    CHECK(seconds_of_date("Sun Nov  6 08:49:37 1994", kNow) == seconds);
    CHECK(http_date(*seconds_of_date("Friday, 06-Nov-76 08:49:37 GMT", kNow) * 1000) ==
          "Fri, 06 Nov 2076 08:49:37 GMT");
    CHECK(http_date(*seconds_of_date("Sunday, 06-Nov-77 08:49:37 GMT", kNow) * 1000) ==
          "Sun, 06 Nov 1977 08:49:37 GMT");
    for (const char* const bad :
         {"", "0", "Sun, 06 Nov 1994 08:49:37", "Sun, 06 Nov 1994 08:49:37 CET",
          "Thu, 31 Feb 1994 08:49:37 GMT", "Sun, 06 Nov 1994 08:49:37 GMT, x"}) {
      CHECK_MESSAGE(!seconds_of_date(bad, kNow), bad);
    }
  }

  TEST_CASE("a time in seconds keeps its nanoseconds") {
    CHECK(*ns_of_unix_time("1700000000") == 1'700'000'000'000'000'000);
    CHECK(*ns_of_unix_time("1700000000.000000001") == 1'700'000'000'000'000'001);
    CHECK(*ns_of_unix_time("-0.5") == -500'000'000);
    for (const int64_t ns : {int64_t{0}, int64_t{-1}, int64_t{-500'000'000},
                             int64_t{-1'500'000'000}, int64_t{-2'000'000'000}, INT64_MAX}) {
      CHECK_MESSAGE(*ns_of_unix_time(unix_time(ns)) == ns, unix_time(ns));
    }
    CHECK(unix_time(-1'500'000'000) == "-1.500000000");
    CHECK(unix_time(1'700'000'000'000'000'001) == "1700000000.000000001");
    for (const char* const bad : {"", ".", "1.", ".5", "1.0000000001", "1e9", "0x1", " 1",
                                  "9300000000", "99999999999999999999", "1.5x"}) {
      CHECK_MESSAGE(ns_of_unix_time(bad).code() == Code::invalid, bad);
    }
  }
}
