// When a pool gets more groups, and which groups are crowded.
#include "actors/monitor/cluster/growth.h"

#include <doctest/doctest.h>

#include "actors/monitor/cluster/racks.h"

namespace dfs {
namespace {

struct GrowingMap {
  static constexpr uint64_t kLarge = 1ull << 30;

  explicit GrowingMap(uint32_t nodes) {
    for (NodeId node = 1; node <= nodes; ++node) map.nodes.emplace_back().node = node;
  }
  // Each of its 64 bands has so many bytes.
  void add_pool(const std::string& name, uint64_t bytes, ErasureCode code = {}) {
    const auto id = static_cast<PoolId>(map.pools.size());
    map.pools.push_back({name, code.is_set() ? code.parity + 1 : 2, 1, 0, id, false, code});
    add_bands(map.pools.back(), 64, bytes);
  }
  void add_bands(PoolView& pool, uint32_t bands, uint64_t bytes) {
    for (uint32_t i = 0; i < bands * pool.code.slots(); ++i) {
      const auto id = static_cast<GroupId>(map.groups.size());
      map.groups.push_back({id, 0, {}, bytes > 0, pool.id, {}, {}, i % pool.code.slots()});
      if (map.groups.back().slot == 0) sizes[id] = bytes;
    }
    pool.groups += bands;
  }
  // Returns the bands of each pool.
  std::vector<uint32_t> grow() {
    while (const std::optional<GrowPool> next = pool_to_grow(map, sizes, settings)) {
      add_bands(*std::ranges::find(map.pools, next->pool, &PoolView::name), next->groups, 0);
    }
    std::vector<uint32_t> bands;
    for (const PoolView& pool : map.pools) bands.push_back(pool.groups);
    return bands;
  }
  Crowding crowding() const { return crowding_of(map, sizes, settings); }

  ClusterMap map;
  GroupBytes sizes;
  GrowthSettings settings;
};

uint32_t grown_bands(uint32_t nodes, uint64_t bytes, ErasureCode code = {}) {
  GrowingMap cluster(nodes);
  cluster.add_pool("p", bytes, code);
  return cluster.grow().front();
}

}  // namespace

TEST_SUITE("monitor") {
  TEST_CASE("growth: a pool in use doubles until each node has twelve of its groups") {
    constexpr uint64_t kHuge = 64 * GrowingMap::kLarge;
    CHECK(grown_bands(10, 1) == 64);
    CHECK(grown_bands(11, 1) == 128);
    CHECK(grown_bands(100, 0) == 64);
    CHECK(grown_bands(100, kHuge) == 1024);
    CHECK(grown_bands(300, kHuge) == 2048);
    CHECK(grown_bands(300, kHuge, {4, 2}) == 512);
    CHECK(grown_bands(4000, kHuge) == 2048);
  }

  TEST_CASE("growth: a small cluster keeps its groups, and so does one with groups-per-node 0") {
    GrowingMap cluster(8);
    cluster.settings.groups_per_node = 100;
    cluster.add_pool("p", 1);
    CHECK(cluster.grow().front() == 64);
    cluster.map.nodes.resize(50);
    cluster.settings.groups_per_node = 0;
    CHECK(cluster.grow().front() == 64);
  }

  TEST_CASE("growth: only the nodes with the class of a pool count") {
    GrowingMap cluster(100);
    cluster.add_pool("p", 1);
    cluster.map.pools[0].disk_class = "ssd";
    for (size_t i = 0; i < 11; ++i) cluster.map.nodes[i].classes = {{"ssd", 1}};
    CHECK(cluster.grow().front() == 128);
  }

  TEST_CASE("growth: many groups go to the pools with much data, and some stay for new pools") {
    CHECK(grown_bands(300, 1) == 512);
    GrowingMap cluster(300);
    cluster.add_pool("hot", 4 * GrowingMap::kLarge);
    cluster.add_pool("cold", 64 * GrowingMap::kLarge, {4, 2});
    CHECK(cluster.grow() == std::vector<uint32_t>{512, 512});
    CHECK(cluster.map.groups.size() == kGrownGroupsMax);
  }

  TEST_CASE("growth: old groups are crowded when each has a quarter of a node's share") {
    for (const uint32_t nodes : {20u, 28u, 40u}) {
      GrowingMap cluster(nodes);
      cluster.add_pool("p", 64 * GrowingMap::kLarge);
      CHECK(cluster.crowding().full.empty());  // no other group could take the content
      cluster.grow();
      CHECK(cluster.crowding().full.size() == (nodes == 20 ? 0 : 64));
      CHECK(cluster.crowding().has_excess == (nodes == 40));
    }
    GrowingMap little(300);
    little.add_pool("p", 1 << 20);
    little.grow();
    CHECK(little.crowding().full.empty());
  }

  TEST_CASE("growth: the balance of a large cluster is finer while it is less than 2/3 full") {
    constexpr uint64_t kNode = 3000 * GrowingMap::kLarge;
    std::vector<BalanceNode> nodes(10, {.host = {}, .rack = {}, .total = kNode});
    const auto with = [&](uint64_t bytes) {
      return fineness_for(nodes, {{0, 0, {1}, bytes, true, {}}}, {});
    };
    CHECK(with(9 * kNode) == 1);
    CHECK(with(kNode) == doctest::Approx(0.15));
    CHECK(with(0) == doctest::Approx(0.002));
    nodes[0].others = kNode / 20;
    CHECK(with(0) == doctest::Approx(0.5));
    nodes.resize(8);
    CHECK(with(0) == 1);
  }

  TEST_CASE("growth: members can part only if some rack has fewer of them") {
    const std::vector<std::string> of_node = {"a", "a", "b", "b", "c", "c"};
    const auto rack_of = [&](size_t node) { return of_node[node]; };
    Racks racks;
    for (const std::string& rack : of_node) racks.add(rack);
    CHECK(racks.can_part({0, 1, 2, 3}, 0, rack_of));
    CHECK_FALSE(racks.can_part({0, 1, 2, 4}, 0, rack_of));
    CHECK_FALSE(racks.can_part({0, 2}, 0, rack_of));
    racks.add("");
    CHECK(racks.can_part({0, 1, 2, 4}, 0, rack_of));
  }
}

}  // namespace dfs
