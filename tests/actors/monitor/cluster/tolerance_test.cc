// How many machines may fail, and whether one may stop.
#include "actors/monitor/cluster/tolerance.h"

#include <doctest/doctest.h>

namespace dfs {
namespace {

// Node N and head N are on machine N. The default pool has one group, on the first nodes.
struct SomeMachines {
  SomeMachines(NodeId nodes, MemberId head_count, uint32_t copies) {
    map.cluster = "c";
    map.pools.push_back({"default", copies});
    map.groups.push_back({0, 1, {}, true});
    for (NodeId node = 1; node <= nodes; ++node) {
      const std::string address = "tcp://10.0.0." + std::to_string(node);
      map.nodes.push_back({node, "", address + ":7005#plain", "m" + std::to_string(node), ""});
      if (node <= copies) map.groups[0].members.push_back(node);
      if (node > head_count) continue;
      heads.emplace_back().head = node;
      heads.back().broker = address + ":7000";
    }
  }
  void add_band(ErasureCode code) {
    map.pools.push_back({"cold", code.parity + 1, 1, 1, 1, false, code});
    for (uint32_t slot = 0; slot < code.slots(); ++slot) {
      map.groups.push_back({1 + slot, 1, {slot + 1}, true, 1, {}, {}, slot});
    }
  }
  FaultTolerance now() const { return tolerance(ClusterView(map), heads, absent); }
  Absent machine(NodeId node) const {
    return whole_machine(ClusterView(map), heads, map.nodes[node - 1]);
  }
  std::string harm(NodeId node) const {
    return harm_of_stop(ClusterView(map), heads, absent, machine(node));
  }

  ClusterMap map;
  std::vector<HeadStatus> heads;
  Absent absent;
};

}  // namespace

TEST_SUITE("monitor") {
  TEST_CASE("tolerance: the weakest of heads, copies and codes decides") {
    CHECK(SomeMachines(2, 1, 2).now().text == "no machine may fail now; limited by 1 head");
    CHECK(SomeMachines(3, 3, 2).now().text ==
          "1 machine may fail now; limited by 3 heads and by the pool default (2 copies)");
    CHECK_FALSE(SomeMachines(5, 5, 2).now().by_heads);
    SomeMachines seven(7, 5, 3);
    seven.add_band({4, 2});
    CHECK(seven.now().machines == 2);
    seven.absent = seven.machine(6);
    CHECK(seven.now().text ==
          "1 machine may fail now; limited by the pool cold (some blocks have 5 of 6 shards)");
    CHECK(seven.harm(4) == "");
    seven.map.groups[1].lacking = {{1, 9}};
    CHECK(seven.now().machines == 0);
    CHECK(seven.harm(4).find("only 3 complete shards") != std::string::npos);
    CHECK(seven.harm(1) == "");
    CHECK(seven.harm(7) == "");
    for (GroupView& group : seven.map.groups) group.used = group.pool == 0;
    CHECK(seven.now().machines == 2);
  }

  TEST_CASE("tolerance: what shares a machine fails together") {
    SomeMachines cluster(4, 3, 2);
    SUBCASE("copies") {
      cluster.heads[1].broker = "tcp://10.0.0.4:7000";
      cluster.map.nodes[1].host = "m1";
      CHECK(cluster.now().text.ends_with("the pool default (2 copies, on 1 machine)"));
      CHECK(cluster.machine(1).nodes == std::set<NodeId>{1, 2});
    }
    SUBCASE("heads") {
      cluster.heads[1].broker = "tcp://10.0.0.1:8000";
      CHECK(cluster.now().text.ends_with("3 heads, on 2 machines"));
    }
    CHECK(cluster.now().machines == 0);
    CHECK(cluster.harm(1) != "");
    CHECK(cluster.harm(3) == "");
  }

  TEST_CASE("tolerance: a leaving copy counts, and a learner does not") {
    SomeMachines cluster(4, 4, 2);
    cluster.heads[3].standing = Standing::learner;
    cluster.map.groups[0] = {0, 1, {1, 4}, true, 0, {2}, {{4, 9}}};
    CHECK(cluster.now().machines == 1);
    cluster.absent.heads = {3};
    CHECK(cluster.harm(1) == "only 1 of 3 heads would remain, which is no majority");
    CHECK(cluster.harm(4) == "");
  }

  TEST_CASE("tolerance: each pool must keep a band that takes writes") {
    SomeMachines cluster(5, 5, 3);
    cluster.map.pools[0].min_copies = 2;
    CHECK(cluster.now().text ==
          "1 machine may fail now; limited by the pool default (a write needs 2 nodes with room)");
    cluster.map.groups.push_back({1, 1, {2, 3, 4}, true});
    CHECK(cluster.now().machines == 1);
    SUBCASE("no two machines are in all groups") {
      cluster.map.groups[1].members = {3, 4, 5};
    }
    SUBCASE("an empty group follows the nodes") {
      cluster.map.groups[1].used = false;
    }
    CHECK(cluster.now().machines == 2);
    cluster.absent.full = {1, 2, 3};
    CHECK(cluster.now().machines == 0);
  }

  TEST_CASE("tolerance: a full class of disks counts only for the pools of that class") {
    SomeMachines cluster(3, 3, 2);
    cluster.add_band({2, 1});
    cluster.map.pools.back().disk_class = "ssd";
    for (NodeView& node : cluster.map.nodes) node.classes = {{"hdd", 1}, {"ssd", 1}};
    const auto stopped = [&](const std::string& full) {
      const Absent absent{{}, {}, {}, {{2, full}}};
      return pools_stopped_by(ClusterView(cluster.map), absent, cluster.machine(1));
    };
    CHECK(stopped("hdd").empty());
    CHECK(stopped("ssd") == std::vector<std::string>{"cold"});
  }

  TEST_CASE("tolerance: a stop may end the writes of a pool") {
    SomeMachines cluster(3, 3, 2);
    const auto stopped = [&] {
      return pools_stopped_by(ClusterView(cluster.map), {}, cluster.machine(1));
    };
    cluster.add_band({2, 1});
    CHECK(stopped().empty());
    cluster.map.pools.back().min_copies = 2;
    CHECK(stopped() == std::vector<std::string>{"cold"});
  }
}

}  // namespace dfs
