// Pools that name a class of disks use only the nodes, and the space, of that class.
#include "messages/doors/mounts.h"
#include "tests/actors/monitor/storages.h"

using namespace dfs;

namespace {

using NodeSet = std::set<NodeId>;

const ClassSpace kSsd{"ssd", 100'000};
const ClassSpace kHdd{"hdd", 900'000};

SetPool pool_on(const std::string& name, const std::string& disk_class, bool create = true) {
  SetPool request{name, create};
  request.groups = create ? 16 : 0;
  request.disk_class = disk_class;
  return request;
}

// The pool "fast" has the class ssd, and gets the files below /fast.
struct ClassedCluster : TestStorages {
  explicit ClassedCluster(const std::vector<std::vector<ClassSpace>>& disks,
                          uint32_t balance_percent = 0)
      : TestStorages(with_balance(balance_percent)) {
    for (const auto& classes : disks) add(classes);
    REQUIRE(ask(pool_on("fast", "ssd")).ok());
    REQUIRE(ask(MakeDir{"/fast"}).ok());
    REQUIRE(ask(SetAttributes{"/fast", true, "fast"}).ok());
    run(1s);
  }
  static MonitorSettings with_balance(uint32_t percent) {
    MonitorSettings settings = small();
    settings.balance_percent = percent;
    return settings;
  }
  void add(const std::vector<ClassSpace>& classes) {
    const auto joined = join(static_cast<char>('1' + nodes.size()), {}, classes);
    REQUIRE(joined.ok());
    run(1s);
  }
  void fill_fast() {
    const PlanFile plan = plan_of("/fast/file", 64);
    const auto reply = ask(plan);
    REQUIRE(reply.ok());
    REQUIRE(ask(commit_of(plan, *reply)).ok());
  }
  std::map<NodeId, int> seats(PoolId pool = 1) {
    std::map<NodeId, int> seats;
    for (const GroupView& group : map().groups) {
      if (group.pool != pool) continue;
      for (const NodeId node : group.members) ++seats[node];
      for (const NodeId node : group.leaving) ++seats[node];
    }
    return seats;
  }
  NodeSet holders(PoolId pool = 1) {
    NodeSet all;
    for (const auto& [node, count] : seats(pool)) all.insert(node);
    return all;
  }
  NodeSet written_by(const std::string& path) {
    const auto plan = ask(plan_of(path, 16));
    REQUIRE(plan.ok());
    NodeSet all;
    for (const GroupRoute& route : plan->groups) {
      for (const GroupMember& member : route.members) {
        if (member.up) all.insert(member.node);
      }
    }
    return all;
  }
  bool says(const std::string& words) {
    return ask(GetStatus())->reason.find(words) != std::string::npos;
  }
};

}  // namespace

TEST_SUITE_BEGIN("monitor");

TEST_CASE("a pool with a class is placed by the space of that class, another one on all disks") {
  const ClassSpace twice{"ssd", 200'000};
  ClassedCluster test({{kHdd, kSsd}, {kHdd, kSsd}, {twice}, {kHdd}, {}});
  CHECK(test.seats() == std::map<NodeId, int>{{1, 8}, {2, 8}, {3, 16}});
  CHECK(test.written_by("/fast/file") == NodeSet{1, 2, 3});
  CHECK(test.holders(0) == NodeSet{1, 2, 3, 4, 5});
  CHECK(test.ask(GetStatus())->health == "ok");
}

TEST_CASE("a class that too few nodes have is refused, also for more copies") {
  ClassedCluster test({{kSsd}, {kSsd}, {kHdd}});
  const auto refused = test.ask(pool_on("cold", "hdd"));
  REQUIRE(refused.code() == Code::too_few_nodes);
  CHECK(refused.error().text.find("needs 2 nodes with disks of class hdd, and the cluster has 1") !=
        std::string::npos);
  CHECK(test.ask(pool_on("cold", "tape")).code() == Code::too_few_nodes);
  CHECK(test.ask(SetPool{"fast", false, 3}).code() == Code::too_few_nodes);
  CHECK(test.map().pools.size() == 2);
}

TEST_CASE("the bands of a coded pool lie on the hosts of its class") {
  ClassedCluster test({{kSsd}, {kSsd}, {kHdd}, {kHdd, kSsd}, {kHdd}});
  SetPool cold = pool_on("cold", "hdd");
  cold.code = {3, 1};
  const auto refused = test.ask(cold);
  REQUIRE(refused.code() == Code::too_few_nodes);
  CHECK(refused.error().text.find("needs 4 hosts with disks of class hdd") != std::string::npos);
  cold.code = {2, 1};
  REQUIRE(test.ask(cold).ok());
  test.run(1s);
  CHECK(test.seats(2) == std::map<NodeId, int>{{3, 16}, {4, 16}, {5, 16}});
}

TEST_CASE("a pool takes another class only while it is empty, and may always give up its class") {
  ClassedCluster test({{kSsd}, {kSsd}, {kHdd}, {kHdd}});
  REQUIRE(test.ask(pool_on("default", "hdd", false)).ok());
  test.run(1s);
  CHECK(test.holders(0) == NodeSet{3, 4});
  test.fill_fast();
  CHECK(test.ask(pool_on("fast", "hdd", false)).code() == Code::conflict);
  CHECK(test.ask(pool_on("fast", "ssd", false)).ok());
  CHECK(test.ask(pool_on("fast", "", false)).ok());
  CHECK(test.map().pools[1].disk_class == "ssd");
  REQUIRE(test.ask(pool_on("fast", "any", false)).ok());
  CHECK(test.map().pools[1].disk_class.empty());
}

TEST_CASE("a full class stops only its own pools") {
  ClassedCluster test({{kHdd, kSsd}, {kHdd, kSsd}, {kHdd, kSsd}});
  test.fill_fast();
  test.nodes[1].classes[1].accepts_writes = false;
  test.run(1s);
  CHECK(test.written_by("/fast/new") == NodeSet{2, 3});
  CHECK(test.says("storage/1 at tcp://127.0.0.1:7001 has no room on its disks of class ssd"));
  for (const NodeId node : {2, 3}) test.nodes[node].classes[1].accepts_writes = false;
  test.run(1s);
  CHECK(test.ask(plan_of("/fast/new", 1)).code() == Code::no_space);
  CHECK(test.written_by("/new") == NodeSet{1, 2, 3});
}

TEST_CASE("the room of a directory is that of its class") {
  ClassedCluster test({{kHdd, kSsd}, {kHdd, kSsd}, {kHdd}});
  test.nodes[1].classes[1].used_bytes = 40'000;
  REQUIRE(test.ask(OpenMount{{kRootIno}}).ok());  // from now on, the heads find inodes by number
  test.run(1s);
  const auto room = test.ask(GetRoom{test.ask(Stat{"/fast"})->info.ino});
  REQUIRE_MESSAGE(room.ok(), room.error().describe());
  CHECK(room->bytes == 100'000);
  CHECK(room->bytes_free == 80'000);
  CHECK(test.ask(GetRoom{test.ask(Stat{"/"})->info.ino})->bytes == 1'500'000);
}

TEST_CASE("the room counts a node that has joined and has sent no heartbeat yet") {
  TestStorages test;
  REQUIRE(test.join('1', {}, {kHdd, kSsd}).ok());
  REQUIRE(test.join('2', {}, {kHdd, kSsd}).ok());
  REQUIRE(test.ask(pool_on("fast", "ssd")).ok());
  REQUIRE(test.ask(MakeDir{"/fast"}).ok());
  REQUIRE(test.ask(SetAttributes{"/fast", true, "fast"}).ok());
  REQUIRE(test.ask(OpenMount{{kRootIno}}).ok());
  for (auto& [number, node] : test.nodes) node.beats = false;
  test.run(1s);
  const auto room = test.ask(GetRoom{kRootIno});
  REQUIRE_MESSAGE(room.ok(), room.error().describe());
  CHECK(room->bytes == 1'000'000);
  CHECK(room->bytes_free == 1'000'000);
  CHECK(test.ask(GetRoom{test.ask(Stat{"/fast"})->info.ino})->bytes == 100'000);
}

TEST_CASE("a repair and a drain stay within the class") {
  ClassedCluster test({{kSsd}, {kSsd}, {kSsd}, {kSsd}, {kHdd}});
  test.fill_fast();
  test.nodes[1].beats = false;
  CHECK(test.run_until([&] { return test.holders() == NodeSet{2, 3, 4} && test.whole(2); }));
  REQUIRE(test.ask(ChangeNode{2, NodeAction::drain}).ok());
  CHECK(test.run_until([&] { return test.holders() == NodeSet{3, 4} && test.whole(2); }));
}

TEST_CASE("a rebalance gives a share only to new nodes of the class, and then rests") {
  ClassedCluster test({{kHdd, kSsd}, {kHdd, kSsd}}, 10);
  test.fill_fast();
  test.add({kHdd});
  test.add({kHdd, kSsd});
  test.run(30s);
  CHECK(test.holders() == NodeSet{1, 2, 4});
  CHECK(test.seats()[4] >= 10);
  const size_t fills = test.began.size();
  test.run(30s);
  CHECK(test.began.size() == fills);
}

TEST_CASE("a node that loses a class keeps its groups until another node has that class") {
  ClassedCluster test({{kHdd, kSsd}, {kHdd, kSsd}, {kHdd}});
  test.fill_fast();
  test.nodes[1].classes = {kHdd};
  test.run(5s);
  CHECK(class_names(test.map().nodes[0].classes) == "hdd");
  CHECK(test.events("node-classes-changed").size() == 1);
  CHECK(test.holders() == NodeSet{1, 2});
  CHECK(test.written_by("/fast/new") == NodeSet{2});
  CHECK(test.says("fewer storage nodes have disks of class ssd (1) than pool fast needs (2)"));
  test.nodes[3].classes = {kHdd, kSsd};
  CHECK(test.run_until([&] { return test.holders() == NodeSet{2, 3} && test.whole(2); }));
  CHECK(test.holders(0) == NodeSet{1, 2, 3});
}

TEST_SUITE_END();
