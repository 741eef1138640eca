// Moves into another format, and each way back from a loss after them.
#include "actors/client/recovery/restore_heads.h"
#include "actors/monitor/content/forwarders.h"
#include "actors/storage/blocks/block_index.h"
#include "messages/cluster/maintenance.h"
#include "messages/cluster/moves.h"
#include "messages/cluster/space.h"
#include "tests/noise.h"
#include "tests/shrinking.h"
#include "tests/sim/everything/disaster.h"
#include "tests/sim/everything/door.h"
#include "tests/sim/everything/folder_drill.h"
#include "tests/sim/everything/operator.h"
#include "tests/sim/everything/vault_rig.h"
#include "tests/sim/mounts/audit.h"

namespace dfs::sim::everything {

namespace {

Task<Result<bool>> always_server_key(std::string) {
  co_return true;
}

Task<void> get_slowly(Client& client, std::string path, std::string* outcome) {
  TransferOptions options;
  options.rate = std::make_shared<RateLimit>(50'000);
  const auto sink = std::make_shared<MemorySink>();
  const Result<TransferReport> got = DFS_AWAIT(client.get(path, sink, options));
  *outcome = got ? sink->bytes() : got.error().describe();
}

// It has a file in each kind of pool. None of them has frames yet.
struct FormatRig : VaultRig {
  explicit FormatRig(size_t size = 200'000) {
    site.must(client().make_dir("/d", false));
    site.use_pool({.name = "coded", .code = {2, 1}}, "/d/coded");
    site.use_pool({.name = "secret", .encrypted = true, .frames = PoolSwitch::off}, "/d/secret");
    for (const char* path : {"/d/f", "/d/coded/f", "/d/secret/f", "/d/sse"}) put(path, size);
  }

  Client& client() { return site.stage.client(); }
  Process& head() { return *site.stage.cluster.monitors().front(); }
  void wait(Duration time) { site.stage.world.run_for(time); }
  void put(const std::string& path, size_t size = 200'000) {
    TransferOptions options;
    options.block_bytes = kBlockBytesMin;
    if (path == "/d/sse") options.needs_server_key = always_server_key;
    files[path] = shrinking(noise(++seeds, size));
    site.must(client().put(std::make_shared<MemorySource>(files[path]), path, options));
  }
  void switch_pools(PoolSwitch to) {
    for (const char* name : {"default", "coded", "secret"})
      site.ask(SetPool{.name = name, .compress = to, .frames = to});
  }
  // Returns how many objects have moved.
  uint64_t move(const std::string& path = "/", const std::string& pool = "") {
    site.ask(MovePath{path, pool});
    wait(8s);
    const MoveOrder order = site.ask(ListMoves{}).orders.back();
    REQUIRE_MESSAGE(order.state == MoveState::done, order.trouble);
    CHECK(audit(head().table()) == "");
    return order.objects;
  }
  uint64_t rewrite(PoolSwitch to) {
    switch_pools(to);
    return move();
  }
  NumberedObject stored(const std::string& path) {
    Rows rows(head().table());
    return *follow_forwarder(rows, site.ask(Stat{path}).info.object);
  }
  void check_files(bool compressed) {
    for (const auto& file : files) {
      CAPTURE(file.first);
      CHECK(site.has(file.first, file.second));
      CHECK(stored(file.first).row.seal.compression.is_set() == compressed);
      const auto old_client = site.stage.await(ask_monitor(client(), OpenFile{file.first}));
      CHECK(old_client.code() == (compressed ? Code::unsupported : Code::ok));
    }
    FsckOptions check;
    check.found = [](const FsckFinding& finding) { FAIL_CHECK(finding.path << finding.text); };
    check.files_only = true;
    site.must(client().fsck(check));
  }
  size_t objects_on_nodes() {
    std::set<ObjectId> objects;
    for (Process* node : site.stage.cluster.storages()) {
      REQUIRE(storage::scan_blocks(node->table(), {}, [&](const auto& key, const auto&) {
        objects.insert(key.object);
        return true;
      }));
    }
    return objects.size();
  }
  RestoreProgress restore_folder(const RestoreFromVault& wish) {
    const VaultRestoreList list = site.must(await_restore(client(), site.ask(wish).number));
    REQUIRE(list.restores.front().state == kRestoreDone);
    CHECK(list.missed.empty());
    return list.restores.front();
  }
  void lose(const std::string& path) {
    site.remove(path);
    wait(2s);
    site.ask(ForgetHistory{"/"});
    wait(8s);
  }

  std::map<std::string, std::string> files;
  uint64_t seeds = 0;
};

}  // namespace

TEST_SUITE("sim") {
  TEST_CASE("formats: a move compresses and expands, and snapshots and copies share the result") {
    FormatRig rig(2 * kPartBytes + 300'000);
    const std::string former = rig.files["/d/f"];
    rig.site.must(rig.client().create_snapshot("s", "/"));
    rig.put("/d/f");
    CopyFile copy;
    copy.from = "/d/f";
    copy.to = "/d/copy";
    rig.site.ask(copy);
    rig.files[copy.to] = rig.files[copy.from];
    for (const PoolSwitch to : {PoolSwitch::on, PoolSwitch::off}) {
      CHECK(rig.rewrite(to) == 5);
      rig.check_files(to == PoolSwitch::on);
      CHECK(rig.site.has("/d/f", former, {.snapshot = "s"}));
      CHECK(rig.stored("/d/sse").row.seal.cipher != Cipher::none);
      CHECK(rig.move() == 0);
      CHECK(rig.objects_on_nodes() == 5);
    }
    rig.site.must(rig.client().delete_snapshot("s"));
    rig.lose("/d");
    CHECK(rig.objects_on_nodes() == 0);
    CHECK(Rows(rig.head().table()).require<ContentRow>(keys::content())->live_bytes == 0);
    CHECK(audit(rig.head().table()) == "");
  }

  TEST_CASE("formats: content that does not shrink keeps its object, and is tried once") {
    FormatRig rig;
    for (const char* path : {"/stays", "/leaves"}) rig.site.put(path, noise_of(1));
    rig.switch_pools(PoolSwitch::on);
    for (const uint64_t tried : {1, 0}) {
      CHECK(rig.move("/stays") == tried);
      CHECK(rig.move("/leaves", "coded") == tried);
    }
    CHECK(rig.stored("/stays").row.stands_for == 0);
    CHECK(rig.stored("/leaves").row.stands_for == 0);
    CHECK(rig.stored("/leaves").row.code.is_set());
    CHECK(rig.site.has("/leaves", noise_of(1)));
  }

  TEST_CASE("formats: a rule in the only pool compresses the files that it has seen before") {
    Scenario scenario = calm_scenario(1, 24h, 0);
    scenario.options.lifecycle_day = 20s;
    VaultRig rig(scenario);
    rig.site.put("/f", shrinking(noise_of(1)));
    rig.site.ask(SetMoveRule{"/", "default", 1000});
    rig.site.stage.world.run_for(90s);
    rig.site.ask(SetPool{.name = "default", .compress = PoolSwitch::on});
    rig.site.stage.world.run_for(20s);
    CHECK(rig.site.ask(OpenFile{.path = "/f", .frames = true}).seal.compression.is_set());
  }

  TEST_CASE("formats: readers go on while their object is rewritten") {
    std::map<std::string, std::string> got;
    FormatRig rig(2 * kPartBytes + 300'000);
    for (const PoolSwitch to : {PoolSwitch::on, PoolSwitch::off}) {
      got.clear();
      for (const auto& file : rig.files)
        rig.client().scope().spawn(get_slowly(rig.client(), file.first, &got[file.first]));
      rig.wait(1s);
      rig.rewrite(to);
      CHECK(rig.objects_on_nodes() == 4);
      for (const auto& file : got) CHECK(file.second.empty());
      rig.wait(60s);
      for (const auto& file : got)
        CHECK_MESSAGE((file.second == rig.files[file.first]), file.second.substr(0, 200));
    }
  }

  TEST_CASE("formats: an older backup finds files that were rewritten since") {
    for (const bool knows_successors : {false, true}) {
      FormatRig rig;
      Stage& stage = rig.site.stage;
      if (knows_successors) rig.rewrite(PoolSwitch::on);
      Operator administrator(stage, Random(1));
      REQUIRE(stage.must("a backup", administrator.back_up()));
      rig.site.ask(RotatePoolKey{"secret"});
      rig.rewrite(PoolSwitch::off);
      rig.rewrite(PoolSwitch::on);
      rig.put("/late");
      const std::string late = rig.files.extract("/late").mapped();
      Disaster disaster(stage, Random(1));
      disaster.strike({}, administrator.backups.back());
      REQUIRE(disaster.restore());
      CHECK(stage.findings.tally["restores: moved content is found"] == 4);
      rig.check_files(true);
      const ListReply found = rig.site.must(rig.client().list(kLostAndFound, "", 10));
      REQUIRE(found.entries.size() == 1);
      CHECK(rig.site.has(kLostAndFound + ("/" + found.entries[0].name), late));
      CHECK(audit(rig.head().table()) == "");
    }
  }

  TEST_CASE("formats: a rebuild gives the latest content, also if an earlier one was rewritten") {
    FormatRig rig;
    rig.switch_pools(PoolSwitch::on);
    rig.put("/d/f", 2 * kPartBytes + 300'000);
    CHECK(rig.move() == 4);
    Cluster& cluster = rig.site.stage.cluster;
    RebuildOptions options;
    options.nodes = rig.site.stage.options.storages;
    options.keys = rig.site.ask(ExportPoolKeys{}).keys;
    cluster.rebuilds = rig.site.status().cluster;
    rig.head().kill(Crash::machine);
    cluster.replace_disk(rig.head());
    cluster.start_all();
    rig.wait(20s);
    CHECK(rig.site.must(rig.client().rebuild(options)).lost == 1);
    rig.wait(20s);
    rig.check_files(true);
  }

  TEST_CASE("formats: the vault gets successors, also those that only a snapshot has") {
    FormatRig rig;
    const std::string former = rig.files["/d/f"];
    rig.site.must(rig.client().create_snapshot("s", "/"));
    rig.put("/d/f");
    rig.begin();
    rig.rewrite(PoolSwitch::on);
    rig.point();
    rig.site.restore(rig.site.drill.cluster());
    for (const auto& file : rig.files) CHECK(rig.site.has(file.first, file.second));
    CHECK(rig.site.has("/d/f", former, {.snapshot = "s"}));
    CHECK(rig.site.status().vault.lost_objects == 0);
  }

  TEST_CASE("formats: a folder comes back from points before and after a rewrite") {
    FormatRig rig(2 * kPartBytes + 300'000);
    rig.begin();
    const PointChoice before = PointChoice::of(rig.site.drill.watch->points().back());
    rig.rewrite(PoolSwitch::on);
    rig.point();
    const PointChoice after = PointChoice::of(rig.site.drill.watch->points().back());
    for (const PointChoice& point : {before, after}) {
      rig.site.remove("/d");
      CHECK(rig.restore_folder({"/d", point}).fetched_bytes == 0);
      rig.check_files(true);
    }
    rig.lose("/d");
    CHECK(rig.restore_folder({"/d", after}).fetched_bytes > 0);
    rig.check_files(true);

    RestoreFromVault hidden{"/d/f", after};
    hidden.to = "/d/secret/again";
    rig.restore_folder(hidden);
    CHECK(rig.site.has(hidden.to, rig.files["/d/f"]));
    CHECK(rig.stored(hidden.to).row.seal.framed);
  }
}

}  // namespace dfs::sim::everything
