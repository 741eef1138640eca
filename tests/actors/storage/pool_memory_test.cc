#include "actors/storage/pool_memory.h"

#include <doctest/doctest.h>

namespace dfs::storage {

TEST_SUITE("storage") {
  TEST_CASE("a node remembers the pool of a group that the heads forget, while it has blocks") {
    ClusterMap map;
    map.pools = {{.name = "default"}, {.name = "fast", .id = 1, .disk_class = "ssd"}};
    map.pools[1].frames = map.pools[1].compress = true;
    map.groups = {{0, 1, {1}}, {1, 1, {1}, true, 1}, {2, 1, {1}, true, 1}};
    const std::vector<PoolHint> known = remembered_pools({}, map, {});

    ClusterMap rebuilt = map;
    rebuilt.pools.pop_back();
    rebuilt.groups = {{0, 1, {}}, {1, 1, {}}, {2, 1, {}}};
    CHECK(remembered_pools(known, rebuilt, {2}).size() == 2);

    rebuilt.groups[0].members = {1};
    const std::vector<PoolHint> kept = remembered_pools(known, rebuilt, {2});
    REQUIRE(kept.size() == 2);
    CHECK(kept[1].pool.disk_class == "ssd");
    CHECK((kept[1].pool.frames && kept[1].pool.compress));
    CHECK(kept[1].groups == std::vector<GroupId>{2});
    CHECK(remembered_pools(kept, rebuilt, {}).size() == 1);
  }
}

}  // namespace dfs::storage
