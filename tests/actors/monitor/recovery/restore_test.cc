// What the operations of a restore take from the nodes, and what they tell of former content.
#include "actors/monitor/recovery/holdings.h"
#include "actors/monitor/rows/settled_rows.h"
#include "messages/rebuild.h"
#include "messages/snapshots.h"
#include "messages/tasks.h"
#include "tests/actors/monitor/machine.h"

namespace dfs {
namespace {

// Two nodes have the groups of the default pool. "/d/file" has one block in group 0.
struct Restored : TestMachine {
  explicit Restored(uint32_t node_level = kPoolGapsLevel) {
    apply(ChangeMembers{{Member{1, "", "", ""}}, 1, kServersLevel});
    for (const char uuid : {'1', '2'}) {
      RegisterNode node;
      node.uuid = std::string(32, uuid);
      node.endpoint = std::string("tcp://host:") + uuid;
      node.feature_level = node_level;
      REQUIRE(tell<JoinReply>(node).ok());
    }
    REQUIRE(tell(SetGroups{{{0, {1, 2}}}}).ok());
    REQUIRE(make_dir("/d").ok());
    REQUIRE(put_block("/d/file", 0, {1, 2}).ok());
    object = stat("/d/file")->object;
  }

  void begin(uint64_t incarnation = 1) { REQUIRE(tell(BeginRestore{incarnation}).ok()); }
  Result<ImportGroupsReply> import(GroupId group, const char* pool, ErasureCode code = {}) {
    return ask(ImportGroups{{{group, {{1, true}, {2, true}}, code, 0, {.name = pool}}}});
  }
  std::vector<FormerFile> former(const std::string& below = "/") {
    Rows rows(*table);
    std::vector<FormerFile> named;
    ListFormer request{stat(below)->ino};
    do {
      const Result<FormerList> page = list_former(rows, index, request);
      REQUIRE(page.ok());
      for (const FormerFile& file : page->files) {
        named.push_back(list_former(rows, index, {.named = file.row})->files.at(0));
      }
      request.from = page->next;
    } while (!request.from.bytes.empty());
    return named;
  }

  ObjectId object = 0;
};

TEST_SUITE("monitor") {
  TEST_CASE("the groups and pools of an incarnation have numbers of their own") {
    for (const uint32_t node_level : {kShardsLevel, kPoolGapsLevel}) {
      Restored test(node_level);
      test.begin(3);
      REQUIRE(test.ask(EndRebuild{}).ok());
      for (const char* name : {"a", "b"}) REQUIRE(test.ask(SetPool{name, true, 2, 1, 2}).ok());
      const ClusterView& cluster = test.machine.cluster();
      CHECK(cluster.group(8) == nullptr);
      CHECK(cluster.pool_of(*cluster.group(30'001)).name == "a");
      CHECK(cluster.pool_of(*cluster.group(30'002)).name == "b");
      CHECK(cluster.pool_named("b")->id == (node_level == kPoolGapsLevel ? 30'001 : 2));
    }
  }

  TEST_CASE("a restore keeps what its state had settled, and nothing that came later") {
    Restored test;
    test.apply(ForgetObjects{.below = test.object + 1});
    test.begin();
    REQUIRE(test.ask(EndRebuild{}).ok());
    const auto settled = Rows(*test.table).require<SettledBeforeRow>(keys::kSettledBefore);
    REQUIRE(settled.ok());
    CHECK(settled->has(test.object));
    CHECK_FALSE(settled->has(test.object + 1));
  }

  TEST_CASE("a restore makes the groups that it finds, and refuses only those that do not fit") {
    Restored test;
    test.begin();
    CHECK(test.import(20, "found-more")->refused.empty());
    CHECK(test.group(20).members == std::vector<NodeId>{1, 2});
    CHECK(test.machine.cluster().pool_of(test.group(20)).name == "found-more");
    CHECK(test.import(7, "found-cold", {2, 1})->refused == std::vector<GroupId>{7});
    CHECK(test.import(18, "found-cold", {2, 1})->refused == std::vector<GroupId>{18});
    CHECK(test.machine.cluster().pool_named("found-cold") == nullptr);
    CHECK(test.machine.cluster().map().groups.size() == 9);
  }

  TEST_CASE("a restore gives an object another layout only for the same bytes") {
    Restored test;
    FoundLayout found{test.object, {{test.object, kBlockBytesMin, {20}, {}}}, kBlockBytesMin, 0};
    const auto is_refused = [&] { return !test.ask(AdoptLayouts{{found}})->refused.empty(); };
    CHECK(test.ask(AdoptLayouts{{found}}).code() == Code::invalid);
    test.begin();
    CHECK(is_refused());  // the group is not there yet
    REQUIRE(test.import(20, "found-more").ok());
    found.crc32c = 1;
    CHECK(is_refused());
    CHECK(test.open("/d/file")->layout.groups == std::vector<GroupId>{0});
    found.crc32c = 0;
    CHECK_FALSE(is_refused());
    CHECK(test.open("/d/file")->layout.groups == std::vector<GroupId>{20});
    CHECK(Rows(*test.table).require<ObjectRow>(keys::object(test.object))->visited ==
          std::vector<PoolId>{0});
  }

  TEST_CASE("former content is listed with its path and its snapshot, also before it is pruned") {
    Restored test;
    REQUIRE(test.make_dir("/other").ok());
    REQUIRE(test.give("/d/file", 0600, 1) == Code::ok);
    CHECK(test.former().empty());  // the present file has the object too
    REQUIRE(test.ask(CreateSnapshot{"monday", "/d"}).ok());
    REQUIRE(test.remove("/d", true) == Code::ok);
    for (const bool is_pruned : {false, true}) {
      if (is_pruned) test.prune();
      std::multiset<std::string> keepers;
      for (const FormerFile& file : test.former()) {
        CHECK(file.path == "/d/file");
        CHECK(file.objects == std::vector{test.object});
        keepers.insert(file.snapshot);
      }
      CHECK(keepers.count("monday") == 1);
      CHECK(test.former("/other").empty());
    }
  }
}

}  // namespace
}  // namespace dfs
