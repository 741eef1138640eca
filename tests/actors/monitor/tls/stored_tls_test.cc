#include "actors/monitor/tls/stored_tls.h"

#include <doctest/doctest.h>

#include "actors/monitor/tls/host_names.h"

namespace dfs::tls {
namespace {

constexpr int64_t kTestDayMs = 24 * 3'600'000LL;

struct TlsBench {
  Code change(const ChangeTls& request) {
    const auto touched = StoredTls(values).changed_by(request, now_ms);
    if (!touched) return touched.code();
    for (const CheckedSetting& each : *touched) {
      std::erase_if(values, [&](const SettingValue& old) { return old.name == each.value.name; });
      values.push_back(each.value);
    }
    return Code::ok;
  }
  TlsOrders report() {
    TlsOrders orders = StoredTls(values).orders_for(&gateway, now_ms);
    if (!orders.stamp.empty()) gateway.told.stamp = orders.stamp;
    return orders;
  }

  SettingValues values;
  int64_t now_ms = 20'000 * kTestDayMs;
  Applicant gateway;
};

}  // namespace

TEST_SUITE("monitor") {
  TEST_CASE("TLS: for a year, a gateway always has a certificate with 20 days left") {
    TlsBench bench;
    REQUIRE(bench.change({"on"}) == Code::ok);
    int64_t ends_ms = 0;
    int issued = 0;
    for (int day = 0; day < 360; ++day, bench.now_ms += kTestDayMs) {
      if (const TlsOrders orders = bench.report(); !orders.chain.empty()) {
        ends_ms = facts_of(orders.chain)->ends_ms;
        ++issued;
      }
      REQUIRE(ends_ms >= bench.now_ms + 20 * kTestDayMs);
    }
    CHECK(issued == 36);
  }

  TEST_CASE("TLS: a gateway gets no public name by its word, and a stranger gets no key") {
    TlsBench bench;
    REQUIRE(bench.change({"on", {"*.given.test"}}) == Code::ok);
    bench.gateway.told.names = {"Elm", "bank.example", "*.lan", "10.1.2.3", "203.0.113.7", "a b"};
    bench.gateway.endpoint = "tcp://[2001:db8::1]:7005#key";
    CHECK(facts_of(bench.report().chain)->names ==
          std::vector<std::string>{"*.given.test", "10.1.2.3", "127.0.0.1", "2001:db8::1", "::1",
                                   "elm", "localhost"});
    CHECK(StoredTls(bench.values).orders_for(nullptr, bench.now_ms).key.bytes.empty());
    for (const char* bad : {"a..b", "a.", "*", "*.", "a.*.b", "a:80", "1.2.3", "["})
      CHECK(host_name(bad) == "");
  }

  TEST_CASE("TLS: it stays on if the leader cannot open the authority") {
    TlsBench bench;
    REQUIRE(bench.change({"on"}) == Code::ok);
    bench.values.pop_back();
    CHECK(bench.report().is_on);
    CHECK(bench.report().trouble != "");
  }

  TEST_CASE("TLS: a pair must be valid now") {
    TlsBench bench;
    const int64_t now_ms = bench.now_ms;
    const Pair pair = *issue(*make_authority(now_ms), {"a"}, now_ms, now_ms + kTestDayMs);
    CHECK(check_pair(pair, now_ms).ok());
    CHECK(check_pair(pair, now_ms + kTestDayMs).code() == Code::usage);
    CHECK(check_pair(pair, now_ms - 2 * kTestDayMs).code() == Code::usage);
  }

  TEST_CASE("TLS: challenges and requests have limits") {
    TlsBench bench;
    for (const char* bad : {"", "a", ".a", "a.b.c", "<a>.b"})
      CHECK(bench.change({.action = "challenge", .challenge = bad}) == Code::usage);
    for (size_t i = 0; i <= kChallengesMax; ++i)
      bench.change({.action = "challenge", .challenge = std::to_string(i) + ".x"});
    REQUIRE(bench.report().challenges.size() == kChallengesMax);
    CHECK(bench.report().challenges.front() == "1.x");
    bench.now_ms += kChallengeLastsMs;
    CHECK(bench.report().challenges.empty());
    CHECK(bench.change({"of"}) == Code::usage);
    for (const ChangeTls& bad :
         {ChangeTls{"on", std::vector<std::string>(kTlsNamesMax + 1)},
          ChangeTls{"on", {std::string(kTlsNameBytesMax + 1, 'a')}},
          ChangeTls{"on", {}, kTlsLastsMsMin - 1}, ChangeTls{"on", {}, kTlsLastsMsMax + 1},
          ChangeTls{"set", {}, 0, std::string(kTlsPemBytesMax + 1, 'a')}}) {
      CHECK((bad.invalid() != nullptr));
    }
  }
}

}  // namespace dfs::tls
