// Many volumes, each a directory with a quota, a snapshot and a mount: none slows the others.
#include "actors/monitor/history/snapshot_index.h"
#include "actors/monitor/mounts/operations.h"
#include "tests/actors/monitor/counting_table.h"
#include "tests/actors/monitor/past_walk.h"
#include "tests/histories.h"

namespace dfs {
namespace {

struct Volumes : Past {
  Volumes() : Past(std::make_unique<ReadCountingTable>()) {
    raise_level();
    mount = ask(OpenMount{})->mount;
    REQUIRE(make_dir("/volumes").ok());
  }
  Code limit(const std::string& path) {
    return ask(SetQuota{path, 0, false, true, 1 << 30}).code();
  }
  void add(const std::string& name) {
    const std::string path = "/volumes/" + name;
    REQUIRE(make_dir(path).ok());
    REQUIRE(limit(path) == Code::ok);
    REQUIRE(ask(OpenMount{{kRootIno, path}}).ok());
    REQUIRE(create_snapshot(name, path) == Code::ok);
  }
  std::vector<std::string> quotas_below(const std::string& path) {
    Rows rows(*table);
    std::vector<std::string> paths;
    ListQuotas request{"", {}, path};
    do {
      const auto page = list_quotas(rows, request, asker());
      for (const QuotaView& quota : page->quotas) paths.push_back(quota.path);
      request.after = page->next;
    } while (!request.after.bytes.empty());
    return paths;
  }
  size_t& rows_read() { return static_cast<ReadCountingTable&>(*table).scanned; }

  MountId mount = 0;
};

// Of each step of some work in the first volume: the rows that it reads, and that it changes. Its
// old files have seen the snapshots of all the others.
std::string cost_beside(size_t others) {
  Volumes machine;
  machine.add("first");
  const Ino directory = machine.make_dir("/volumes/first/d")->ino;
  REQUIRE(machine.put("/volumes/first/d/f", "old").ok());
  for (size_t i = 0; i < others; ++i) machine.add(std::to_string(i));
  machine.time_ms = 1'800'000'000'000;  // the same for all numbers: some rows depend on ages
  machine.expire_all();
  std::string costs;
  const auto measure = [&](bool done) {
    REQUIRE(done);
    costs += std::to_string(std::exchange(machine.rows_read(), 0)) + " and " +
             std::to_string(machine.changes) + "; ";
  };
  machine.rows_read() = 0;
  measure(machine.put("/volumes/first/d/f", "new").ok());
  measure(machine.make_dir("/volumes/first/d/e").ok());
  measure(machine.rename("/volumes/first/d/e", "/volumes/first/d/g") == Code::ok);
  measure(machine.ask(TakeLease{directory, {.holder = {machine.mount}}, LeaseKind::write}).ok());
  measure(machine.expire(INT64_MAX).rows > 0);
  return costs;
}

}  // namespace

TEST_SUITE("monitor") {
  TEST_CASE("volumes: work in one costs as many rows beside 10,000 as beside one") {
    CHECK(cost_beside(histories(kSnapshotsMax - 1)) == cost_beside(1));
  }

  TEST_CASE("volumes: quotas are found by their paths, also after a rename") {
    Volumes machine;
    for (int i = 0; i < 150; ++i) machine.add(std::to_string(i));
    REQUIRE(machine.make_dir("/volumes-2/a", true).ok());
    REQUIRE(machine.limit("/volumes-2/a") == Code::ok);
    CHECK(machine.quotas_below("/volumes").size() == 150);
    REQUIRE(machine.rename("/volumes-2", "/moved") == Code::ok);
    CHECK(machine.quotas_below("/volumes-2").empty());
    CHECK(machine.quotas_below("/moved") == std::vector<std::string>{"/moved/a"});
    REQUIRE(machine.remove("/moved", true) == Code::ok);
    machine.prune();
    REQUIRE(machine.ask(SetQuota{"/volumes/7", 0, true}).ok());
    CHECK(machine.quotas_below("/").size() == 149);
  }

  TEST_CASE("volumes: the first quota after an upgrade brings the earlier ones into the index") {
    Past machine;
    REQUIRE(machine.make_dir("/a/old", true).ok());
    REQUIRE(machine.ask(SetQuota{"/a/old", 0, false, true, 5}).ok());
    machine.raise_level();
    REQUIRE(machine.ask(SetQuota{"", 1000, false, true, 5}).ok());
    REQUIRE(machine.rename("/a", "/b") == Code::ok);
    Rows rows(*machine.table);
    CHECK(list_quotas(rows, {"", {}, "/b"}, superuser())->quotas.at(0).path == "/b/old");
  }

  TEST_CASE("volumes: a cluster has 100,000 quotas, and a rename moves 10,000") {
    Volumes machine;
    machine.add("first");
    const Ino ino = machine.stat("/volumes/first")->ino;
    TreeRow tree = machine.tree();
    tree.quotas = kQuotasMax - 1;
    Batch others;
    others.put(keys::tree(), encode_row(tree));
    for (size_t i = 0; i < kMovedQuotasMax; ++i) {
      const std::string place = "tree-quota/volumes/" + std::to_string(i) + "/";
      others.put(place + '\0' + keys::quota_of_directory(ino), encode_row(MarkRow()));
    }
    REQUIRE(machine.table->write(others, Durability::later).ok());
    CHECK(machine.rename("/volumes", "/moved") == Code::too_large);
    CHECK(machine.limit("/volumes") == Code::ok);
    CHECK(machine.limit("/") == Code::too_large);
  }

  TEST_CASE("volumes: a snapshot keeps a directory that has left it, and nothing of a later one") {
    Volumes machine;
    for (const char* name : {"a", "b"}) REQUIRE(machine.make_dir(std::string("/") + name).ok());
    REQUIRE(machine.make_dir("/a/d").ok());
    REQUIRE(machine.put_block("/a/d/kept", 0, {1}).ok());
    const ObjectId kept = machine.open("/a/d/kept")->info.object;
    REQUIRE(machine.create_snapshot("with", "/a") == Code::ok);
    REQUIRE(machine.rename("/a/d", "/b/d") == Code::ok);
    REQUIRE(machine.put_block("/b/d/free", 0, {1}).ok());
    const ObjectId free = machine.open("/b/d/free")->info.object;
    REQUIRE(machine.create_snapshot("without", "/a") == Code::ok);
    for (const char* path : {"/b/d/kept", "/b/d/free"}) REQUIRE(machine.remove(path) == Code::ok);
    machine.expire_all();
    CHECK(machine.lives(kept));
    CHECK_FALSE(machine.lives(free));
    REQUIRE(machine.ask(DeleteSnapshot{"with"}).ok());
    machine.expire_all();
    CHECK_FALSE(machine.lives(kept));
    Rows rows(*machine.table);
    CHECK_FALSE(first_deleted_snapshot(rows)->has_value());
  }

  TEST_CASE("volumes: snapshots are listed by name, and by their place") {
    Volumes machine;
    machine.add("a");
    machine.add("b");
    REQUIRE(machine.create_snapshot("all", "/") == Code::ok);
    Rows rows(*machine.table);
    const auto count = [&](const ListSnapshots& request) {
      return list_snapshots(rows, request, machine.index, superuser())->snapshots.size();
    };
    CHECK(count({0, "a"}) == 1);
    CHECK(count({0, "none"}) == 0);
    CHECK(count({0, "", "/volumes"}) == 2);
    CHECK(count({0, "", "/volumes/a", true}) == 2);
  }
}

}  // namespace dfs
