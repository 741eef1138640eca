#include "actors/archive/keepers.h"

#include <doctest/doctest.h>

namespace dfs::archive {

TEST_SUITE_BEGIN("archive");

TEST_CASE("keepers: three hosts, and stand-ins only when they are needed") {
  using Nodes = std::vector<NodeId>;
  ClusterMap map;
  for (const char* host : {"a", "a", "b", "c", "d"}) {
    map.nodes.push_back({static_cast<NodeId>(map.nodes.size() + 1), "", "", host, ""});
  }
  CHECK(choose_keepers(map, {}) == Nodes{1, 3, 4});
  CHECK(choose_keepers(map, {3}) == Nodes{1, 4, 5});
  CHECK(choose_keepers(map, {1, 2, 3, 4}) == Nodes{5, 1, 2});
  map.nodes[0].state = NodeState::down;
  CHECK(choose_keepers(map, {}) == Nodes{1, 3, 4});
  map.nodes[2].state = map.nodes[3].state = NodeState::down;
  CHECK(choose_keepers(map, {}) == Nodes{2, 5});
  map.nodes[0].standing = NodeStanding::out;
  CHECK(choose_keepers(map, {}) == Nodes{2, 3, 4});
}

TEST_SUITE_END();

}  // namespace dfs::archive
