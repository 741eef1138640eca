// What a node tells of blocks that may be only on it, although it has left their group.
#include <doctest/doctest.h>

#include "tests/actors/storage/nodes_fixture.h"

namespace dfs {

namespace {

// Of the three members of the group, only node 3 has the two blocks of object 1.
struct FormerHolder : Nodes {
  static constexpr size_t kBytes = 5000;
  static void reclaim_soon(StorageSettings& settings) {
    settings.reclaim_period = std::chrono::seconds(4);
    settings.reclaim_grace = std::chrono::seconds(1);
  }

  FormerHolder() : Nodes(3, reclaim_soon) {
    set_group({1, 2, 3});
    put_all({3}, 0, 2, kBytes);
  }
  void leave() { set_group({1, 2}); }
  void wait() { world.run_for(std::chrono::seconds(20)); }
  size_t kept(NodeId at = 3) { return blocks(at, kGroup).size(); }
};

}  // namespace

TEST_SUITE("storage") {
  TEST_CASE("a former holder counts the blocks of which no member has a good copy") {
    FormerHolder nodes;
    const auto stranded = [&] { return nodes.monitor->heartbeats[3].blocks_stranded; };
    for (const NodeId member : {1, 2})
      REQUIRE(nodes.put(member, 1, noise(77, FormerHolder::kBytes), 0));
    nodes.wait();
    CHECK(stranded() == 0);
    nodes.leave();
    nodes.wait();
    // The members have fetched the second block. In place of the first they have other content.
    CHECK(nodes.kept() == 1);
    CHECK(stranded() == 1);
    nodes.monitor->judge = [](const BlockName&) { return BlockVerdict{Verdict::dead, 0}; };
    nodes.wait();
    CHECK(stranded() == 0);
  }

  TEST_CASE("a node that lost a group while it was away counts its blocks until members answer") {
    FormerHolder nodes;
    nodes.node(3).kill(sim::Crash::machine);
    nodes.node(1).kill(sim::Crash::machine);
    nodes.leave();
    nodes.node(3).start();
    nodes.wait();
    CHECK(nodes.monitor->heartbeats[3].blocks_stranded == 2);
    nodes.node(1).start();
    nodes.wait();
    CHECK(nodes.monitor->heartbeats[3].blocks_stranded == 0);
    CHECK(nodes.kept(1) == 2);
  }
}

}  // namespace dfs
