// The series of the plots: their bounds, their joins, and the head that keeps them.
#include "actors/monitor/health/trend_series.h"
#include "tests/actors/monitor/test_monitor.h"

namespace dfs {
namespace {

constexpr int64_t kTrendStartMs = 125'000 * int64_t{14'400'000};  // a step of each series begins

TrendPoint trend_point_at(int64_t after_ms, uint64_t covered_ms = 5000) {
  return {kTrendStartMs + after_ms, covered_ms, 10, 100, 1, 2, 3};
}

MonitorSettings trend_settings() {
  MonitorSettings settings;
  settings.keeps_trends = true;
  return settings;
}

}  // namespace

TEST_SUITE("monitor") {
  TEST_CASE("the measurements of one step add up, and each series has a bounded length") {
    Trends trends;
    add_measurement(trends, trend_point_at(0));
    add_measurement(trends, trend_point_at(29'999));
    add_measurement(trends, trend_point_at(30'000));
    REQUIRE(trends.hour.size() == 2);
    CHECK(trends.hour[0] == TrendPoint{kTrendStartMs + 29'999, 10'000, 10, 100, 2, 4, 6});
    CHECK(trends.month.at(0).requests == 9);
    for (int64_t minutes = 1; minutes < int64_t{31} * 24 * 60; minutes += 10) {
      add_measurement(trends, trend_point_at(minutes * 60'000));
    }
    CHECK(trends.hour.size() == 6);
    CHECK(trends.day.size() == 144);
    CHECK(trends.month.size() == 180);
    CHECK(ShareTrends{trends}.invalid() == nullptr);
    trends.month.emplace_back();
    CHECK(ShareTrends{trends}.invalid() != nullptr);
  }

  TEST_CASE("a clock that goes back drops only the steps that lie in its future") {
    Trends trends;
    add_measurement(trends, trend_point_at(60'500));
    add_measurement(trends, trend_point_at(60'400));
    CHECK(trends.month.at(0).requests == 6);
    add_measurement(trends, trend_point_at(1000));
    CHECK(trends.hour.size() == 1);
    CHECK(trends.month.at(0).requests == 9);
  }

  TEST_CASE("a join fills gaps, and keeps the point that covers more time") {
    Trends own;
    own.hour = {trend_point_at(30'000, 5000), trend_point_at(90'000, 30'000)};
    Trends other;
    other.hour = {trend_point_at(-3'600'000), trend_point_at(0), trend_point_at(31'000, 6000),
                  trend_point_at(91'000, 100), trend_point_at(999'000)};
    join_trends(own, other, kTrendStartMs + 100'000);
    CHECK(own.hour == TrendPoints{other.hour[1], other.hour[2], trend_point_at(90'000, 30'000)});
  }

  TEST_CASE("a join keeps the traffic that only the former leader has seen") {
    Trends own;
    own.hour = {trend_point_at(20'000, 20'000)};
    Trends former;
    former.hour = {trend_point_at(10'000, 10'000)};
    former.hour[0].bytes_written = own.hour[0].bytes_written + 1;
    join_trends(own, former, kTrendStartMs + 25'000);
    REQUIRE(own.hour.size() == 1);
    CHECK(own.hour[0].covered_ms == 20'000);
    CHECK(own.hour[0].bytes_written == former.hour[0].bytes_written);
  }

  TEST_CASE("a counter that is new adds nothing, and one that has restarted adds its count") {
    CounterGrowth growth;
    CHECK(growth.take({{"a", 100}}) == 0);
    CHECK(growth.take({{"a", 130}, {"b", 5000}}) == 30);
    CHECK(growth.take({{"a", 7}, {"b", 5001}}) == 8);
  }

  TEST_CASE("an idle leader measures, and writes nothing to its log for that") {
    TestMonitor cluster(trend_settings());
    cluster.join_all(2);
    cluster.pass(20s);
    const LogIndex applied = cluster.ask(GetStatus())->applied;
    cluster.pass(70s);
    const Result<Trends> trends = cluster.ask(GetTrends());
    REQUIRE(trends.ok());
    CHECK(trends->hour.size() >= 3);
    CHECK(trends->hour.back().total_bytes > 0);
    CHECK(cluster.ask(GetStatus())->applied == applied);
  }
}

}  // namespace dfs
