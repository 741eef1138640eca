// Which copies move so that all nodes are about equally full.
#include "actors/monitor/cluster/balance.h"

#include <doctest/doctest.h>

#include <algorithm>
#include <map>
#include <random>
#include <set>

using namespace dfs;

namespace {

constexpr uint64_t kGiB = 1ull << 30;

struct Room {
  std::vector<BalanceNode> nodes;
  std::vector<BalanceGroup> groups;

  BalanceNode& add_node(uint64_t total, bool takes = true) {
    BalanceNode& node = nodes.emplace_back();
    node.node = static_cast<NodeId>(nodes.size());
    node.host = "host-" + std::to_string(node.node);
    node.total = total;
    node.takes = takes;
    return node;
  }
  void add_groups(int count, uint64_t bytes, const std::vector<NodeId>& members) {
    for (int i = 0; i < count; ++i) {
      groups.push_back({static_cast<GroupId>(groups.size()), 0, members, bytes, true, {}});
    }
  }
  // Takes over what comes first, and returns how many copies moved.
  size_t take(const BalanceGoal& goal, size_t most = 8) {
    size_t moved = 0;
    for (const GroupMembers& change : balance(nodes, groups, goal, most)) {
      std::vector<NodeId>& members = groups[change.group].members;
      REQUIRE(change.members.size() == members.size());
      REQUIRE(std::set<NodeId>(change.members.begin(), change.members.end()).size() ==
              members.size());
      for (const NodeId node : change.members) {
        moved += std::find(members.begin(), members.end(), node) == members.end() ? 1 : 0;
      }
      members = change.members;
    }
    return moved;
  }
  // As the leader does it: from the first move on until nothing is left to do.
  size_t settle() {
    size_t moved = 0;
    for (int rounds = 0; rounds < 2000; ++rounds) {
      const size_t some = take({0.10, moved > 0, false});
      if (some == 0) return moved;
      moved += some;
    }
    FAIL("it does not end");
    return moved;
  }
  double fullness(NodeId id) const {
    uint64_t used = nodes[id - 1].others;
    for (const BalanceGroup& group : groups) {
      const auto& members = group.members;
      if (std::find(members.begin(), members.end(), id) != members.end()) used += group.bytes;
    }
    return static_cast<double>(used) / static_cast<double>(nodes[id - 1].total);
  }
  double gap() const {
    double least = 1;
    double most = 0;
    for (const BalanceNode& node : nodes) {
      least = std::min(least, fullness(node.node));
      most = std::max(most, fullness(node.node));
    }
    return most - least;
  }
  size_t seats(NodeId id) const {
    return static_cast<size_t>(std::count_if(groups.begin(), groups.end(), [&](auto& group) {
      return std::find(group.members.begin(), group.members.end(), id) != group.members.end();
    }));
  }
};

}  // namespace

TEST_SUITE_BEGIN("monitor");

TEST_CASE("two full nodes and two empty ones: the first moves make groups that can be written") {
  Room room;
  room.add_node(100 * kGiB, false);
  room.add_node(100 * kGiB, false);
  room.add_groups(64, 3 * kGiB / 2, {1, 2});
  CHECK(balance(room.nodes, room.groups, {}, 8).empty());
  room.add_node(100 * kGiB);
  room.add_node(100 * kGiB);
  room.take({0.10, false, true}, 2);
  const auto open = std::count_if(room.groups.begin(), room.groups.end(), [](auto& group) {
    return std::set<NodeId>(group.members.begin(), group.members.end()) == std::set<NodeId>{3, 4};
  });
  CHECK(open == 2);
  CHECK(room.settle() > 40);
  CHECK(room.gap() < 0.03);
}

TEST_CASE("full nodes give up their share of the data while the unused groups avoid them") {
  Room room;
  for (const bool takes : {false, false, true, true}) room.add_node(100 * kGiB, takes);
  room.add_groups(40, 0, {3, 4});
  for (BalanceGroup& group : room.groups) group.used = group.free = false;
  room.add_groups(24, 4 * kGiB, {1, 2});
  CHECK(room.settle() == 24);
  CHECK(room.gap() == 0);
}

TEST_CASE("a node that joins gets groups at once, however little or much there is") {
  for (const uint64_t bytes : {uint64_t{0}, kGiB / 100, kGiB}) {
    Room room;
    for (int i = 0; i < 3; ++i) room.add_node(100 * kGiB);
    for (int i = 0; i < 20; ++i) {
      room.add_groups(1, bytes, {1, 2});
      room.add_groups(1, bytes, {2, 3});
      room.add_groups(1, bytes, {3, 1});
    }
    CHECK(room.settle() == 0);
    room.add_node(100 * kGiB);
    CHECK(room.take({0.10, false, true}) > 0);
    CHECK(room.seats(4) > 0);
    room.settle();
    CHECK(room.seats(4) >= 15);
    CHECK(room.gap() < 0.10);
    CHECK(room.settle() == 0);
  }
}

TEST_CASE("a rebalance gives each node its share of groups, also where there is little data") {
  Room room;
  for (int i = 0; i < 3; ++i) room.add_node(100 * kGiB);
  // The third has as many groups as unused ones could give it.
  for (int i = 0; i < 64; ++i) {
    room.add_groups(1, kGiB / 1000, {1, static_cast<NodeId>(i < 38 ? 3 : 2)});
  }
  while (room.take({0.10, true, false}) > 0) {
  }
  for (NodeId node = 1; node <= 3; ++node) CHECK(std::abs(room.seats(node) - 128.0 / 3) < 1);
}

TEST_CASE("nodes of different sizes become equally full, as far as groups allow, and it ends") {
  Room room;
  room.add_node(400 * kGiB);
  room.add_node(100 * kGiB);
  room.add_node(50 * kGiB);
  for (int i = 0; i < 64; ++i) {
    room.add_groups(1, kGiB, {static_cast<NodeId>(1 + i % 2), static_cast<NodeId>(2 + i % 2)});
  }
  CHECK(room.fullness(3) > 0.6);
  CHECK(room.settle() > 0);
  CHECK(room.settle() == 0);
  // Each group has a copy on the largest; the others share the rest by their sizes.
  CHECK(room.seats(1) == 64);
  CHECK(std::abs(room.fullness(2) - room.fullness(3)) < 0.05);
}

TEST_CASE("a difference within the limit moves nothing, whatever comes and goes") {
  Room room;
  for (int i = 0; i < 4; ++i) room.add_node(100 * kGiB);
  for (int i = 0; i < 32; ++i) {
    room.add_groups(1, kGiB,
                    {static_cast<NodeId>(1 + i % 4), static_cast<NodeId>(1 + (i + 1) % 4)});
  }
  room.nodes[0].others = 9 * kGiB;
  CHECK(room.take({0.10, false, false}) == 0);
  room.nodes[0].others = 12 * kGiB;
  CHECK(room.take({0.10, false, false}) > 0);
}

TEST_CASE("a member that lacks blocks and has no room for them is replaced first") {
  Room room;
  for (int i = 0; i < 3; ++i) room.add_node(100 * kGiB, i != 1);
  room.add_groups(4, kGiB, {1, 2});
  room.groups[2].free = false;  // it is on the move
  room.groups[2].hopeless = {2};
  const auto changes = balance(room.nodes, room.groups, {0.10, false, true}, 1);
  REQUIRE(changes.size() == 1);
  CHECK(changes[0].group == 2);
  CHECK(changes[0].members == std::vector<NodeId>{1, 3});
}

TEST_CASE("of two members without room, the fuller one is replaced") {
  Room room;
  for (int i = 0; i < 3; ++i) room.add_node(100 * kGiB, i == 2);
  room.add_groups(1, kGiB, {1, 2});
  room.nodes[1].others = 90 * kGiB;
  room.groups[0].free = false;
  room.groups[0].hopeless = {1, 2};
  const auto changes = balance(room.nodes, room.groups, {0.10, false, true}, 8);
  REQUIRE(changes.size() == 1);
  CHECK(changes[0].members == std::vector<NodeId>{1, 3});
}

TEST_CASE("members that share a host part when there is another one, and never come to share one") {
  Room room;
  for (int i = 0; i < 4; ++i) room.add_node(100 * kGiB).host = i < 2 ? "a" : i == 2 ? "b" : "c";
  room.add_groups(8, kGiB, {1, 2});
  room.settle();
  for (const BalanceGroup& group : room.groups) {
    CHECK(room.nodes[group.members[0] - 1].host != room.nodes[group.members[1] - 1].host);
  }
}

TEST_CASE("every pool gets groups that can be written") {
  Room room;
  room.add_node(100 * kGiB, false);
  room.add_node(100 * kGiB, false);
  room.add_node(100 * kGiB);
  room.add_node(100 * kGiB);
  room.add_groups(32, kGiB, {3, 4});
  room.add_groups(8, kGiB, {1, 2});
  for (size_t i = 32; i < 40; ++i) room.groups[i].pool = 1;
  room.take({0.10, false, true});
  const auto open = std::count_if(room.groups.begin() + 32, room.groups.end(), [](auto& group) {
    return group.members[0] > 2 && group.members[1] > 2;
  });
  CHECK(open == 2);
}

TEST_CASE("nothing moves while no node is up, also in a rebalance that has begun") {
  Room room;
  room.add_groups(8, kGiB, {1, 2});
  CHECK(room.take({0.10, true, false}) == 0);
  CHECK(room.take({0.10, false, true}) == 0);
}

TEST_CASE("old copies that still wait for their removal are no reason to move groups") {
  Room room;
  for (int i = 0; i < 7; ++i) room.add_node(16 * kGiB);
  room.add_groups(1, 24'650'594, {1});
  room.add_groups(1, 13'964'457, {2});
  std::mt19937 random(1);
  size_t moved = 0;
  for (int round = 0; round < 50; ++round) {
    for (BalanceNode& node : room.nodes) node.others = random() % 3 * 10'000'000;
    moved += room.take({0.10, true, false});
  }
  CHECK(moved == 0);
}

TEST_CASE("a group that needs more space than its estimate does not move to and fro") {
  Room room;
  for (int i = 0; i < 3; ++i) room.add_node(100 * kGiB);
  room.add_groups(1, 20 * kGiB, {1});
  room.groups[0].padding = 8 * kGiB;
  size_t moved = 0;
  for (int round = 0; round < 10; ++round) {
    const NodeId holder = room.groups[0].members[0];
    for (BalanceNode& node : room.nodes) node.others = node.node == holder ? 5 * kGiB : 0;
    moved += room.take({0.10, true, false});
  }
  CHECK(moved == 0);

  room.nodes[0].others = 9 * kGiB;  // more than padding can explain
  CHECK(room.take({0.10, true, false}) == 1);
}

TEST_CASE("padding that a node cannot have holds no move back") {
  Room room;
  for (int i = 0; i < 2; ++i) room.add_node(100 * kGiB);
  room.add_groups(3, 10 * kGiB, {1});
  room.add_groups(1, 10 * kGiB, {2});
  for (BalanceGroup& group : room.groups) group.padding = 15 * kGiB;
  CHECK(room.take({0.10, true, false}) == 1);
}

TEST_CASE("a group leaves a node that refused a block only for more room, or for enough") {
  const auto moves = [](uint64_t total, uint64_t others_of_taker) {
    Room room;
    room.add_node(total, false).others = total / 2;
    room.add_node(total).others = others_of_taker;
    room.add_groups(1, total / 4, {1});
    return room.take({0.10, false, true});
  };
  constexpr uint64_t kSmall = 20 << 20;
  CHECK(moves(kSmall, kSmall / 2 - 1) == 1);
  CHECK(moves(kSmall, kSmall / 2) == 0);
  CHECK(moves(kGiB, kGiB / 2) == 1);  // the largest block fits
}

TEST_CASE("whatever the sizes of nodes and groups are, it ends, and does not begin again") {
  for (uint32_t seed = 1; seed <= 60; ++seed) {
    CAPTURE(seed);
    std::mt19937 random(seed);
    Room room;
    const auto nodes = 3 + random() % 6;
    for (size_t i = 0; i < nodes; ++i) {
      BalanceNode& node = room.add_node((20 + random() % 200) * kGiB);
      node.others = random() % (node.total / 4);
      node.takes = random() % 5 != 0;
      if (random() % 3 == 0) node.host = "shared";
    }
    for (int i = 0; i < 48; ++i) {
      const NodeId first = static_cast<NodeId>(1 + random() % 3);
      room.add_groups(1, random() % (kGiB / 4), {first, first % 3 + 1});
    }
    const double before = room.gap();
    const size_t moved = room.settle();
    CHECK(moved < 48 * 2 * 3);
    CHECK(room.gap() <= before + 0.10);
    CHECK(room.settle() == 0);
  }
}

TEST_CASE("with few groups of unequal sizes and paddings, no wish undoes another for ever") {
  for (uint32_t seed = 1; seed <= 2000; ++seed) {
    CAPTURE(seed);
    std::mt19937 random(seed);
    Room room;
    const size_t nodes = 3 + random() % 40;
    for (size_t i = 0; i < nodes; ++i) room.add_node(100 * kGiB);
    const size_t per_node = 1 + random() % 8;
    const uint64_t unit = (1 + random() % 20) * kGiB / per_node;
    std::vector<uint64_t> paddings;  // the true ones
    for (size_t i = 0; i < nodes * per_node; ++i) {
      const auto holder = static_cast<NodeId>(1 + random() % nodes);
      room.add_groups(1, unit * (random() % 7), {holder});
      room.groups[i].padding = seed % 2 == 0 ? room.groups[i].bytes / 2 : 0;
      paddings.push_back(random() % (room.groups[i].padding + 1));
    }
    const auto moves = [&](bool began) {
      for (BalanceNode& node : room.nodes) node.others = 0;
      for (const BalanceGroup& group : room.groups) {
        room.nodes[group.members[0] - 1].others += paddings[group.group];
      }
      return room.take({0.10, began, false}) > 0;
    };
    int rounds = 0;
    while (rounds < 1000 && moves(false)) {
      while (++rounds < 1000 && moves(true)) {
      }
    }
    REQUIRE(rounds < 1000);
  }
}

TEST_SUITE_END();
