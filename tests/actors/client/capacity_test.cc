#include "actors/client/capacity.h"

#include <doctest/doctest.h>

#include "actors/client/usage.h"

namespace dfs {
namespace {

// One node for each pair of a host and its free bytes.
ClusterStatus status_with_rooms(const std::vector<std::pair<std::string, uint64_t>>& rooms) {
  ClusterStatus status;
  status.pools.emplace_back();
  for (const auto& [host, room] : rooms) {
    NodeStatus& node = status.nodes.emplace_back();
    node.view.node = static_cast<NodeId>(status.nodes.size());
    node.view.host = host;
    node.heartbeat.total_bytes = room + 30;
    node.heartbeat.used_bytes = 20;
    node.heartbeat.kept = {6, 4};
  }
  return status;
}

// A point each minute, with these used bytes.
Trends trends_with_use(const std::vector<uint64_t>& used) {
  Trends trends{1'000'000};
  for (const uint64_t bytes : used) {
    trends.time_ms += 60'000;
    trends.hour.push_back({trends.time_ms, 30'000, bytes, 1'000'000});
  }
  return trends;
}

}  // namespace

TEST_SUITE("client") {
  TEST_CASE("the free space of a pool is the content that fits, after copies or parity") {
    const ClusterStatus status = status_with_rooms({{"a", 100}, {"b", 100}, {"c", 100}});
    PoolView pool;
    CHECK(free_space_of(status, pool).disk_bytes == 300);
    CHECK(space_forecast(status, Trends()).content_bytes == 150);
    pool.code = {2, 1};
    CHECK(free_space_of(status, pool).content_bytes == 200);
    pool.code = {4, 2};
    CHECK(free_space_of(status, pool).content_bytes == 0);
  }

  TEST_CASE("the content of a pool counts each block once, and its disks each copy") {
    ClusterMap map;
    map.groups.push_back({0, 1, {1, 2}});
    for (uint32_t slot = 0; slot < 3; ++slot)
      map.groups.push_back({1 + slot, 1, {1}, true, 1, {}, {}, slot});
    const std::vector<Digest> held = {{0, 1, 100}, {0, 1, 40}, {1, 1, 7}, {2, 1, 7}, {3, 1, 7}};
    PoolView pool;
    CHECK(usage_in(map, pool, held).content_bytes == 100);
    CHECK(usage_in(map, pool, held).disk_bytes == 140);
    pool.id = 1;
    pool.code = {2, 1};
    CHECK(usage_in(map, pool, held).content_bytes == 14);
    CHECK(usage_in(map, pool, held).disk_bytes == 21);
  }

  TEST_CASE("the choices of a pool count machines, and cannot fill one that is much larger") {
    ClusterStatus status = status_with_rooms({{"a", 60}, {"a", 40}, {"b", 100}, {"c", 1000}});
    const PoolChoices all = pool_choices(status, "");
    CHECK(all.machines == 3);
    CHECK(all.choices[0].content_bytes == 1200);
    CHECK(all.choices[1].content_bytes == 200);
    CHECK(all.choices[1].heals);
    CHECK(all.choices[2].content_bytes == 100);
    const PoolChoice& coded = all.choices[3];
    CHECK(coded.code == "2+1");
    CHECK(coded.content_bytes == 200);
    CHECK(coded.percent == 67);
    CHECK(coded.may_fail == 1);
    CHECK(!coded.heals);
    CHECK(std::ranges::count(all.choices, true, &PoolChoice::fits) == 4);
    CHECK(pool_choices(status, "ssd").machines == 0);
    status.nodes[3].view.standing = NodeStanding::draining;
    CHECK(!pool_choices(status, "").choices[3].fits);
  }

  TEST_CASE("the forecast continues the growth, and needs five minutes of it") {
    const ClusterStatus status = status_with_rooms({{"a", 500}, {"b", 9000}});
    CHECK(space_forecast(status, trends_with_use({0, 10, 20, 30, 40})).basis_ms == 0);
    const SpaceForecast growing = space_forecast(status, trends_with_use({0, 10, 20, 30, 40, 50}));
    CHECK(growing.free_bytes == 1000);
    CHECK(growing.bytes_per_day == 14'400);
    CHECK(growing.full_in_ms == 100 * 60'000);
    CHECK(space_forecast(status, trends_with_use({50, 40, 30, 20, 10, 0})).full_in_ms == -1);
    CHECK(space_forecast({}, {}).full_in_ms == -1);
  }

  TEST_CASE("the used space that a new disk brings along is no growth") {
    Trends trends = trends_with_use({5, 5, 5, 5, 5, 5, 900, 900});
    trends.hour[6].total_bytes = trends.hour[7].total_bytes = 2'000'000;
    const SpaceForecast forecast = space_forecast(status_with_rooms({{"a", 500}}), trends);
    CHECK(forecast.basis_ms == 6 * 60'000);
    CHECK(forecast.bytes_per_day == 0);
  }
}

}  // namespace dfs
