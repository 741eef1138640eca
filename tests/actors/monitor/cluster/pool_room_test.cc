// What a pool can take, and what it lacks to do without a node.
#include "actors/monitor/cluster/pool_room.h"

#include "actors/monitor/cluster/shortage.h"
#include "tests/actors/monitor/storages.h"

namespace dfs {
namespace {

constexpr uint64_t kRoomMiB = 1 << 20;

// Each node has 100 MiB, keeps 4 of them for repairs and 1 for itself, and has a host of its own.
struct RoomBench {
  RoomBench(const PoolView& pool, const std::vector<uint64_t>& used_mib) {
    map.pools = {pool};
    for (NodeId id = 1; id <= used_mib.size(); ++id) {
      NodeView& node = map.nodes.emplace_back();
      node.node = id;
      node.host = "host" + std::to_string(id);
      Heartbeat beat;
      beat.node = id;
      beat.boot = 1;
      beat.total_bytes = 100 * kRoomMiB;
      beat.used_bytes = used_mib[id - 1] * kRoomMiB;
      beat.accepts_writes = used_mib[id - 1] < 95;
      beat.kept = {4 * kRoomMiB, kRoomMiB};
      members.heard(beat, {}, true);
    }
    for (uint32_t slot = 0; slot < pool.code.slots(); ++slot) {
      GroupView& group = map.groups.emplace_back();
      group.group = group.slot = slot;
      group.used = true;
      group.members =
          pool.code.is_set() ? std::vector<NodeId>{slot + 1} : std::vector<NodeId>{1, 2};
    }
  }
  Code fits(uint64_t mib, bool frees) const {
    const ClusterView cluster(map);
    return PoolRoom(cluster, members, map.pools[0], frees).check_fits(mib * kRoomMiB).code();
  }
  std::string shortage() const { return shortage_without(ClusterView(map), members, 1); }

  ClusterMap map;
  Members members;
};

const PoolView kTwoCopies{"twice"};
const PoolView kFourAndTwo{"cold", 3, 1, 1, 0, false, {4, 2}};

bool says(const std::string& text, const std::string& part) {
  return text.find(part) != std::string::npos;
}

}  // namespace

TEST_SUITE("monitor") {
  TEST_CASE("room: content fits if different nodes have room for its copies or shards") {
    CHECK(RoomBench(kTwoCopies, {60, 60}).fits(34, false) == Code::ok);
    CHECK(RoomBench(kTwoCopies, {60, 60}).fits(36, false) == Code::no_space);
    CHECK(RoomBench(kTwoCopies, {0, 90}).fits(6, false) == Code::no_space);
    CHECK(RoomBench(kTwoCopies, {0, 90, 90}).fits(9, false) == Code::ok);
    RoomBench coded(kFourAndTwo, {85, 85, 85, 85, 85, 85});
    CHECK(coded.fits(39, false) == Code::ok);
    CHECK(coded.fits(41, false) == Code::no_space);
    coded.map.nodes[5].state = NodeState::down;
    CHECK(coded.fits(1, false) == Code::too_few_nodes);
  }

  TEST_CASE("room: only work that frees space gets the room for repairs") {
    const RoomBench full(kTwoCopies, {95, 95});
    CHECK(full.fits(1, false) == Code::no_space);
    CHECK(full.fits(3, true) == Code::ok);
    CHECK(full.fits(5, true) == Code::no_space);
    CHECK(move_frees_space(kTwoCopies, kFourAndTwo));
    CHECK(!move_frees_space(kFourAndTwo, kTwoCopies));
    CHECK(!move_frees_space(kTwoCopies, {"as wide", 3, 1, 1, 0, false, {3, 3}}));
    PoolView elsewhere = kFourAndTwo;
    elsewhere.disk_class = "hdd";
    CHECK(!move_frees_space(kTwoCopies, elsewhere));
  }

  TEST_CASE("room: a coded pool lacks a host, also beside a second node on a known host") {
    RoomBench bench(kFourAndTwo, {0, 0, 0, 0, 0, 0, 0});
    CHECK(bench.shortage().empty());
    bench.map.nodes[6].host = "host2";
    CHECK(says(bench.shortage(), "needs 6 hosts, and has 5 without storage/1"));
    CHECK(says(bench.shortage(), "a further host"));
    bench.map.nodes[6].host = "host1";
    CHECK(bench.shortage().empty());
    bench.map.nodes[6].state = NodeState::down;
    CHECK(says(bench.shortage(), "storage/7 is down"));
    CHECK(says(RoomBench(kTwoCopies, {0, 0, 99}).shortage(), "storage/3 is full"));
  }

  TEST_CASE("room: a drain says what it lacks, and the advice for a removal fits the node") {
    TestStorages test;
    test.join_all(2);
    test.use_all("/f");
    const auto advice = [&] { return test.ask(ChangeNode{1, NodeAction::remove}).error().text; };
    CHECK(says(advice(), "drain it first"));
    REQUIRE(test.ask(ChangeNode{1, NodeAction::drain}).ok());
    test.run(2s);
    CHECK(says(test.tasks().at(0).text, "needs 2 nodes, and has 1 without storage/1"));
    CHECK(says(advice(), "wait for its drain"));
    CHECK(says(advice(), "add a storage node"));
    REQUIRE(test.ask(ChangeNode{1, NodeAction::undrain}).ok());
    test.nodes[1].beats = false;
    test.run(30s);
    CHECK(!says(advice(), "drain"));
    CHECK(says(advice(), "it is down"));
    CHECK(says(advice(), "add a storage node"));
  }
}

}  // namespace dfs
