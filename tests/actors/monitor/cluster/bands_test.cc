// Coded pools on the heads: bands, commits, verdicts, repairs and old clients.
#include "actors/monitor/cluster/bands.h"

#include "messages/doors/buckets.h"
#include "messages/doors/mounts.h"
#include "messages/reclaim.h"
#include "tests/actors/monitor/machine.h"
#include "tests/actors/monitor/storages.h"

using namespace dfs;

namespace {

constexpr ErasureCode kCode{4, 2};
constexpr GroupId kFirstBand = 8;  // after the groups of the default pool

// Nodes 1 to `count`, and the pool "cold" for /cold. A host has `per_host` nodes.
struct Coded : TestStorages {
  explicit Coded(int count = 7, int per_host = 1, ErasureCode its_code = kCode,
                 MonitorSettings its_settings = small())
      : TestStorages(std::move(its_settings)), code(its_code) {
    for (int i = 0; i < count; ++i)
      REQUIRE(add_node(i, "host-" + std::to_string(i / per_host)).ok());
    run(2s);
    created = ask(SetPool{.name = "cold", .create = true, .groups = 4, .code = code}).code();
    if (created != Code::ok) return;
    REQUIRE(ask(MakeDir{"/cold"}).ok());
    REQUIRE(ask(SetAttributes{.path = "/cold", .set_pool = true, .pool = "cold"}).ok());
    run(1s);
  }

  Result<JoinReply> add_node(int number, const std::string& host, uint32_t level = kShardsLevel) {
    Join request;
    request.uuid = std::string(32, "0123456789abcdef"[number]);
    request.endpoint = "tcp://127.0.0.1:" + std::to_string(7100 + number);
    request.host = host;
    request.total_bytes = 1'000'000;
    request.feature_level = level;
    auto reply = ask(request);
    if (reply) nodes[reply->node] = NodeSim{bus.random() | 1};
    return reply;
  }

  // The commit of one block, which all live members of a band have acknowledged.
  CommitFile upload(const std::string& path) {
    PlanFile request = plan_of(path, 1);
    request.codes = true;
    const auto plan = ask(request);
    REQUIRE_MESSAGE(plan.ok(), plan.error().text);
    CommitFile commit = commit_of(request, *plan);
    commit.layout.code = plan->code;
    commit.writes[0].nodes.assign(code.slots(), 0);
    for (const GroupMember& member : plan->groups[0].members) {
      if (member.up) commit.writes[0].nodes[member.slot] = member.node;
    }
    return commit;
  }
  Layout put(const std::string& path) {
    const CommitFile commit = upload(path);
    REQUIRE(ask(commit).ok());
    return commit.layout;
  }

  GroupView slot(GroupId group) { return map().groups[group]; }
  NodeId member(GroupId group) { return slot(group).members.at(0); }
  void kill(NodeId node) { nodes[node].beats = false; }
  bool hosts_differ() {
    const ClusterMap now = map();
    std::set<std::pair<GroupId, std::string>> seen;
    return std::ranges::all_of(now.groups, [&](const GroupView& group) {
      return group.pool == 0 || group.members.empty() ||
             seen.emplace(group.band(), now.nodes[group.members[0] - 1].host).second;
    });
  }
  bool is_whole(GroupId band) {
    const ClusterMap now = map();
    return std::ranges::all_of(
        std::span(now.groups).subspan(band, code.slots()), [&](const GroupView& group) {
          return group.members.size() == 1 && nodes[group.members[0]].beats &&
                 group.lacking.empty() && group.leaving.empty();
        });
  }

  const ErasureCode code;
  Code created = Code::ok;
};

// The state machine alone, with one band on the nodes 1 to 6, and node 7 beside it.
struct BandRows : TestMachine {
  BandRows() {
    REQUIRE(tell(ChangeMembers{{Member{1, "", "", ""}}, 1, kCodesLevel}).ok());
    for (char uuid = '1'; uuid <= '7'; ++uuid) {
      REQUIRE(tell<JoinReply>(RegisterNode{.uuid = std::string(32, uuid),
                                           .endpoint = {uuid},
                                           .host = {},
                                           .rack = {},
                                           .feature_level = kShardsLevel,
                                           .token = {}})
                  .ok());
    }
    REQUIRE(ask(SetPool{.name = "cold", .create = true, .groups = 1, .code = kCode}).ok());
    SetGroups seats;
    for (NodeId node = 1; node <= 6; ++node)
      seats.groups.push_back({kFirstBand + node - 1, {node}});
    REQUIRE(tell(seats).ok());
  }
  Code put_shards(const std::vector<NodeId>& nodes, Epoch epoch = 0) {
    CommitFile commit;
    commit.path = "/f";
    commit.size = kBlockBytesMin;
    commit.layout = {
        tell<ObjectRange>(ReserveObjects{1})->first, kBlockBytesMin, {kFirstBand}, {}, kCode};
    commit.writes = {
        {kFirstBand, epoch != 0 ? epoch : machine.cluster().route(kFirstBand).epoch, nodes}};
    return ask(commit).code();
  }
  void move(GroupId id, NodeId node) {
    REQUIRE(tell(MoveGroups{{{id, group(id).epoch, {node}}}, "test"}).ok());
  }
  bool fill(GroupId id, NodeId node, std::vector<SlotHolder> siblings) {
    REQUIRE(tell(SetFilled{{{id, node, index, {}, 0, std::move(siblings)}}}).ok());
    return !group(id).lacks(node);
  }
};

}  // namespace

TEST_SUITE_BEGIN("monitor");

TEST_CASE("a coded pool needs one host for each slot") {
  Coded few(10, 2);
  CHECK(few.created == Code::too_few_nodes);
  const auto refused = few.ask(SetPool{.name = "cold", .create = true, .code = kCode});
  CHECK(refused.error().cause.at("hosts_needed") == "6");
  CHECK(refused.error().cause.at("hosts") == "5");

  Coded test(12, 2);
  REQUIRE(test.created == Code::ok);
  CHECK(test.map().groups.size() == kFirstBand + 4 * 6);
  for (GroupId band = kFirstBand; band < kFirstBand + 24; band += 6) CHECK(test.is_whole(band));
  CHECK(test.hosts_differ());
  CHECK(test.ask(GetStatus())->health == "ok");
}

TEST_CASE("a pool keeps its code") {
  Coded test;
  CHECK(test.ask(SetPool{.name = "cold", .code = {3, 2}}).code() == Code::invalid);
  CHECK(test.ask(SetPool{.name = "default", .code = kCode}).code() == Code::invalid);
  CHECK(test.ask(SetPool{.name = "cold", .replicas = 2}).code() == Code::invalid);
  CHECK(test.ask(SetPool{.name = "cold", .min_copies = 4}).code() == Code::invalid);
  CHECK(test.ask(SetPool{.name = "cold", .groups = 1024}).code() == Code::invalid);  // 6144 slots
  REQUIRE(test.ask(SetPool{.name = "cold", .min_copies = 1, .groups = 8}).ok());
  test.run(1s);
  CHECK(test.is_whole(kFirstBand + 7 * 6));
}

TEST_CASE("old nodes and a coded pool exclude each other") {
  Coded test;
  CHECK(test.add_node(9, "old", 1).code() == Code::unsupported);
  Coded mixed(5);
  REQUIRE(mixed.add_node(9, "old", 1).ok());
  CHECK(mixed.ask(SetPool{.name = "cold", .create = true, .code = kCode}).code() == Code::conflict);
}

TEST_CASE("a client that knows no codes gets no shard and no band") {
  Coded test;
  CHECK(test.ask(plan_of("/cold/f", 1)).code() == Code::unsupported);
  test.put("/cold/f");
  CHECK(test.ask(OpenFile{"/cold/f"}).code() == Code::unsupported);
  CHECK(test.ask(OpenFile{.path = "/cold/f", .slices = true, .locates = true, .packs = true})
            .code() == Code::unsupported);
  ReadSlices slices{.file = {kRootIno, "/cold/f"}, .range = {0, 10}, .packs = true};
  CHECK(test.ask(slices).code() == Code::unsupported);
  OpenKey key{.name = {"/cold", "f"}, .range = {0, 10}, .packs = true};
  CHECK(test.ask(key).code() == Code::unsupported);
  CHECK(test.ask(ReadSlices{.file = slices.file, .rights = kMayWrite}).code() == Code::unsupported);
  slices.codes = key.codes = true;
  CHECK(test.ask(slices)->has_coded_objects());
  CHECK(test.ask(key)->content.has_coded_objects());
  const auto opened = test.ask(OpenFile{.path = "/cold/f", .codes = true});
  CHECK(opened->layout.code == kCode);
  CHECK(opened->routes.at(0).members.size() == 6);
}

TEST_CASE("frames wait for the last old node, and then no old node joins") {
  Coded test;
  const SetPool compress{.name = "cold", .compress = PoolSwitch::on};
  for (int i = 0; i < 7; ++i) {
    CHECK(test.ask(compress).code() == Code::unsupported);
    REQUIRE(test.add_node(i, "host-" + std::to_string(i), kFramesLevel).ok());
  }
  REQUIRE(test.ask(compress).ok());
  CHECK(test.add_node(0, "host-0", kWholeBlocksLevel).code() == Code::unsupported);
  const SetPool plain{.name = "cold", .compress = PoolSwitch::off, .frames = PoolSwitch::off};
  REQUIRE(test.ask(plain).ok());
  CHECK(test.add_node(7, "host-7", kWholeBlocksLevel).code() == Code::unsupported);
}

TEST_CASE("with new nodes, such a client sees a band as a group with copies") {
  Coded test;
  for (int i = 0; i < 7; ++i) {
    REQUIRE(test.add_node(i, "host-" + std::to_string(i), kWholeBlocksLevel).ok());
  }
  test.run(1s);
  const PlanFile request = plan_of("/cold/f", 1);
  const auto plan = test.ask(request);
  REQUIRE(plan.ok());
  CHECK((!plan->code.is_set() && plan->replicas == 6 && plan->min_copies == 5));
  const GroupId whole = plan->groups.at(0).group;
  REQUIRE(is_whole_band(whole));
  CommitFile commit = commit_of(request, *plan);
  const auto commit_with = [&](uint32_t shards, uint32_t slots_off) {
    const ClusterMap map = *test.ask(GetMap{});
    commit.writes[0].nodes.clear();
    for (uint32_t slot = 0; slot < shards; ++slot) {
      const NodeId node = find_group(map.groups, (whole & ~kWholeBand) + slot)->members.at(0);
      commit.writes[0].nodes.push_back(NodeInSlot{slot + slots_off, node}.number());
    }
    return test.ask(commit).code();
  };
  CHECK(commit_with(4, 0) == Code::stale_map);
  CHECK(commit_with(6, 1) == Code::stale_map);
  commit.layout.overrides = {{0, 1}};  // a group of another pool
  CHECK(commit_with(6, 0) == Code::conflict);
  commit.layout.overrides.clear();
  commit.copies = 6;
  CHECK(commit_with(5, 0) == Code::stale_map);
  CHECK(commit_with(6, 0) == Code::ok);

  CHECK(test.ask(OpenFile{.path = "/cold/f", .codes = true})->layout.code == kCode);
  const auto opened = test.ask(OpenFile{"/cold/f"});
  CHECK((opened->layout.group_of(0) == whole && opened->routes.at(0).group == whole));
  const ReadSlices slices{.file = {kRootIno, "/cold/f"}, .range = {0, 10}, .rights = kMayWrite};
  CHECK(test.ask(slices)->objects.at(0).layout.group_of(0) == whole);
  const OpenKey key{.name = {"/cold", "f"}, .range = {0, 10}};
  CHECK(test.ask(key)->content.routes.at(0).group == whole);
}

TEST_CASE("a commit counts the shards of a band") {
  BandRows test;
  CHECK(test.put_shards({1, 2, 3, 4, 0, 0}) == Code::stale_map);  // min_copies is 2
  CHECK(test.put_shards({2, 1, 3, 4, 5, 6}) == Code::stale_map);  // not in their slots
  CHECK(test.put_shards({1, 2, 3, 4, 5}) == Code::invalid);
  CHECK(test.put_block("/g", kFirstBand, {1}).code() ==
        Code::invalid);  // a layout without the code
  CHECK_FALSE(test.group(kFirstBand).used);
  CHECK(test.put_shards({1, 0, 3, 4, 5, 6}) == Code::ok);
  for (GroupId slot = 0; slot < 6; ++slot) {
    CHECK(test.group(kFirstBand + slot).used);
    CHECK(test.lacking(kFirstBand + slot).size() == (slot == 1 ? 1 : 0));
  }
}

TEST_CASE("a shard from before a finished move does not count") {
  BandRows test;
  REQUIRE(test.put_shards({1, 2, 3, 4, 5, 6}) == Code::ok);
  const Epoch planned = test.machine.cluster().route(kFirstBand).epoch;
  test.move(kFirstBand, 7);
  REQUIRE(test.fill(kFirstBand, 7, {{1, 2}}));
  CHECK(test.put_shards({1, 2, 3, 4, 5, 0}, planned) == Code::stale_map);
  CHECK(test.put_shards({1, 2, 3, 4, 5, 6}, planned) == Code::ok);
  CHECK(test.lacking(kFirstBand) == std::vector<NodeId>{7});
}

TEST_CASE("a slot is not complete just because it has no other holder") {
  BandRows test;
  REQUIRE(test.put_shards({1, 2, 3, 4, 5, 6}) == Code::ok);
  for (const NodeId node : {1, 2, 3}) REQUIRE(test.tell(SetLacking{node, {}, "test"}).ok());
  CHECK_FALSE(test.fill(kFirstBand, 1, {}));
  CHECK_FALSE(test.fill(kFirstBand, 1, {{1, 2}, {2, 3}}));  // they lack blocks too
  CHECK_FALSE(test.fill(kFirstBand, 1, {{4, 4}}));          // not the holder of that slot
  CHECK(test.fill(kFirstBand, 1, {{1, 2}, {2, 3}, {3, 4}, {4, 5}}));
  // Each node may have lost another block. Then all of them together have what there is.
  for (NodeId node = 1; node <= 6; ++node) REQUIRE(test.tell(SetLacking{node, {}, "test"}).ok());
  CHECK_FALSE(test.fill(kFirstBand, 1, {{1, 2}, {2, 3}, {3, 4}, {4, 5}}));
  CHECK(test.fill(kFirstBand, 1, {{1, 2}, {2, 3}, {3, 4}, {4, 5}, {5, 6}}));
}

TEST_CASE("no entry gives a node two slots of a band") {
  BandRows test;
  REQUIRE(test.tell(SetGroups{{{kFirstBand, {2}}}}).ok());
  REQUIRE(test.put_shards({1, 2, 3, 4, 5, 6}) == Code::ok);
  test.move(kFirstBand, 2);
  CHECK(test.group(kFirstBand).members == std::vector<NodeId>{1});
}

TEST_CASE("the leader fills a lacking slot from its siblings") {
  Coded test;
  CommitFile commit = test.upload("/cold/f");
  const GroupId band = commit.layout.groups[0];
  commit.writes[0].nodes[2] = 0;
  test.polls_needed = 1000;
  REQUIRE(test.ask(commit).ok());
  test.run(3s);
  CHECK_FALSE(test.is_whole(band));
  REQUIRE(test.began.size() == 1);
  CHECK(test.began[0].second.group == band + 2);
  CHECK(test.began[0].second.siblings.size() == 5);
  test.polls_needed = 0;
  CHECK(test.run_until([&] { return test.is_whole(band); }));
}

TEST_CASE("siblings that a fill did not read do not vouch for it") {
  Coded test;
  const GroupId slot = test.put("/cold/f").groups[0];
  const NodeId holder = test.map().groups[slot].members.front();
  test.untold_losses[holder] = 1;
  test.bare = {1, 2, 3, 4, 5, 6, 7};
  REQUIRE(test.ask(ChangeNode{holder, NodeAction::drain}).ok());
  test.run(30s);
  CHECK(test.map().groups[slot].leaving == std::vector{holder});
  test.bare = {};
  CHECK(test.run_until([&] { return test.map().groups[slot].leaving.empty(); }));
}

TEST_CASE("a dead node's slots move to other hosts, and wait if there is none") {
  Coded test(6);
  const GroupId band = test.put("/cold/f").groups[0];
  const NodeId dead = test.member(band + 1);
  test.kill(dead);
  test.run(30s);
  CHECK(test.member(band + 1) == dead);
  CHECK(test.ask(GetStatus())->health == "degraded");
  REQUIRE(test.add_node(7, test.map().nodes[test.member(band) - 1].host).ok());
  test.run(10s);
  CHECK(test.member(band + 1) == dead);
  REQUIRE(test.add_node(8, "another").ok());
  CHECK(test.run_until([&] { return test.is_whole(band); }));
  CHECK(test.hosts_differ());
}

TEST_CASE("a band that can lose two more nodes waits longer for a dead one") {
  Coded test(7, 1, {2, 3});
  const GroupId band = test.put("/cold/f").groups[0];
  const NodeId dead = test.member(band);
  test.kill(dead);
  test.run(9 * test.settings.repair_after);
  CHECK(test.member(band) == dead);
  CHECK(test.run_until([&] { return test.is_whole(band); }, 3 * test.settings.repair_after));
}

TEST_CASE("a dead node is a loss only when its band cannot restore its shards") {
  Coded test(6);
  const GroupId band = test.put("/cold/f").groups[0];
  const ChangeNode look{test.member(band), NodeAction::remove, true};
  for (GroupId slot = 0; slot < 2; ++slot) test.kill(test.member(band + slot));
  test.run(8s);
  CHECK(test.ask(look)->losing.empty());
  CHECK(test.ask(ChangeNode{look.node, NodeAction::remove, false, true, {band}}).code() ==
        Code::conflict);
  test.kill(test.member(band + 2));
  test.run(8s);
  CHECK(test.ask(look)->losing == std::vector<GroupId>{band});
  CHECK(test.ask(ChangeNode{look.node, NodeAction::remove, false, true, {band}}).ok());
}

TEST_CASE("a shard is live in each slot of its band, and a stray belongs in the same slot") {
  Coded test;
  const Layout layout = test.put("/cold/f");
  const GroupId band = layout.groups[0];
  const GroupId other = band == kFirstBand ? band + 6 : kFirstBand;
  for (GroupId slot = 0; slot < 6; ++slot) {
    const auto judged = test.ask(
        JudgeBlocks{1, {{layout.object, 0, band + slot}, {layout.object, 0, other + slot}}});
    CHECK(judged->verdicts[0].verdict == Verdict::live);
    CHECK(judged->verdicts[1].verdict == Verdict::stray);
    CHECK(judged->verdicts[1].home == band + slot);
  }
  CHECK(test.ask(JudgeBlocks{1, {{layout.object, 0, 0}}})->verdicts[0].verdict != Verdict::stray);
}

TEST_CASE("all slots hear that an object has died") {
  MonitorSettings settings = TestStorages::small();
  settings.history_retention = 1s;
  Coded test(7, 1, kCode, settings);
  const Layout layout = test.put("/cold/f");
  REQUIRE(test.ask(Remove{"/cold/f"}).ok());
  CHECK(test.run_until([&] { return test.freed.size() == 6; }));
  std::set<GroupId> told;
  for (const auto& [node, objects] : test.freed) told.insert(objects.at(0).groups.at(0));
  CHECK(std::vector(told.begin(), told.end()) == layout.all_groups());
}

TEST_CASE("the slots of a band are compared by the shape of their blocks") {
  MonitorSettings settings = TestStorages::small();
  settings.digest_period = 5s;
  Coded test(7, 1, kCode, settings);
  const GroupId band = test.put("/cold/f").groups[0];
  for (GroupId group = band; group < band + 6; ++group) {
    test.digests[{test.member(group), group}] = {group, 5, 50, group, group, 77};
  }
  test.run(30s);
  CHECK(test.began.empty());
  test.digests[{test.member(band + 3), band + 3}] = {band + 3, 4, 40, 1, 1, 66};
  REQUIRE(test.run_until([&] { return !test.began.empty(); }));
  CHECK(test.began[0].second.group == band + 3);
}

TEST_CASE("the room of a coded pool follows its code") {
  Coded test(6);
  REQUIRE(test.ask(OpenMount{{kRootIno}}).ok());  // then the heads find inodes by number
  const auto cold = test.ask(GetRoom{test.ask(Stat{"/cold"})->info.ino});
  const auto plain = test.ask(GetRoom{kRootIno});
  CHECK(cold->bytes == 4'000'000);
  CHECK(plain->bytes == 3'000'000);
}

TEST_CASE("a node that stays in a band keeps its slot") {
  std::vector<GroupView> groups;
  for (uint32_t slot = 0; slot < 3; ++slot)
    groups.push_back({slot, 1, {slot + 1}, true, 0, {}, {}, slot});
  groups[2].members.clear();
  CHECK(join_bands(groups).at(0).members == std::vector<NodeId>{1, 2});
  const std::vector<GroupMembers> changes = split_bands(groups, {{0, {2, 7, 8}}});
  REQUIRE(changes.size() == 2);
  CHECK((changes[0].group == 0 && changes[0].members == std::vector<NodeId>{7}));
  CHECK((changes[1].group == 2 && changes[1].members == std::vector<NodeId>{8}));
}

TEST_SUITE_END();
