// The vault of a calm simulated cluster: what it sends, and what comes back. The seeds of
// `dfs_sim --kind vault` add the failures.
#include <doctest/doctest.h>

#include "actors/client/fsck.h"
#include "messages/cluster/moves.h"
#include "messages/cluster/space.h"
#include "messages/cluster/troubled_files.h"
#include "messages/reasons.h"
#include "tests/sim/everything/vault_rig.h"
#include "tests/sim/mounts/audit.h"

using namespace dfs;
using namespace dfs::sim;
using namespace dfs::sim::everything;
using namespace std::chrono_literals;

TEST_SUITE("sim") {
  TEST_CASE("the vault gets only what has changed, and nothing from an idle cluster") {
    VaultRig rig;
    auto& [bucket, site] = rig;
    site.use_pool({.name = "cold", .code = {2, 1}}, "/cold");
    site.must(site.stage.client().make_dir("/d", false));
    for (uint64_t i = 0; i < 30; ++i) site.put("/d/" + std::to_string(i), noise_of(i));
    rig.begin();
    CHECK(bucket.count_requests("PUT objects/") == 30);
    CHECK(site.status().vault.bytes == 30 * kObjectBytes);

    bucket.requests.clear();
    bucket.bytes_put = 0;
    site.put("/d/7", noise_of(100));
    rig.point();
    CHECK(bucket.count_requests("PUT") == 3);   // the object, a piece and the point
    CHECK(bucket.count_requests("LIST") == 1);  // for points of another timeline
    CHECK(bucket.bytes_put < kObjectBytes + 2000);

    bucket.requests.clear();
    site.must(site.stage.client().rename("/d", "/e", false));
    site.ask(MovePath{"/e", "cold"});
    site.stage.world.run_for(15s);
    CHECK(site.ask(ListMoves{}).orders.front().objects == 31);
    rig.point();
    CHECK(bucket.count_requests("PUT objects/") == 0);

    site.stage.world.run_for(30s);
    bucket.requests.clear();
    site.stage.world.run_for(2min);
    CHECK(bucket.requests.empty());
    CHECK(site.status().vault.current);
  }

  TEST_CASE("the vault leaves scratch content out, unless a snapshot or an undelete needs it") {
    VaultRig rig;
    auto& [bucket, site] = rig;
    rig.begin({.every_ms = 5000});
    site.put("/scratch", noise_of(1));
    const LogIndex first = site.status().applied;
    site.put("/scratch", "small");
    site.put("/kept", noise_of(2));
    site.must(site.stage.client().create_snapshot("s", "/"));
    site.remove("/kept");
    site.put("/gone", noise_of(3));
    const LogIndex second = site.status().applied;
    site.put("/gone", "small");
    rig.point();
    CHECK(bucket.count("objects/") == 1);

    CopyFile undelete;
    undelete.from = "/scratch";
    undelete.at = {first};
    undelete.to = "/back";
    site.ask(undelete);
    rig.point();
    CHECK(bucket.count("objects/") == 2);

    site.restore(site.drill.cluster());
    CHECK(site.has("/back", noise_of(1)));
    CHECK(site.has("/kept", noise_of(2), {.snapshot = "s"}));
    CHECK(site.get("/gone", {second}).code() == Code::expired);
    CHECK(site.status().vault.lost_objects == 0);
    // A node may ask about a block when the heads have forgotten its dead object.
    const ObjectId without_row = site.must(site.stage.client().stat("/back")).object + 100;
    CHECK(site.ask(JudgeBlocks{0, {{without_row, 0, 0}}}).verdicts.front().verdict ==
          dfs::Verdict::dead);
    CHECK(audit(site.stage.cluster.monitors().front()->table()) == "");
  }

  TEST_CASE("a new leader goes on inside a large object, and a reader gets it first") {
    VaultRig rig;
    auto& [bucket, site] = rig;
    rig.begin();
    for (uint64_t i = 0; i < 5; ++i) site.put("/" + std::to_string(i), noise_of(i));
    bucket.refuses = [](const std::string& request) {
      return request.ends_with("0000001") && request.starts_with("PUT objects/");
    };
    const std::string large = noise_of(9, vault::kChunkBytes + 1000);
    site.put("/large", large);
    site.stage.world.run_for(10s);
    CHECK(site.status().vault.backlog_bytes == 1000);
    Process& head = *site.stage.cluster.monitors().front();
    head.kill(Crash::machine);
    bucket.refuses = nullptr;
    head.start();
    rig.point();
    CHECK(bucket.count_requests("PUT " + rig.key_of("/large")) == 1);

    site.ask(ControlTask{"fetch", TaskAction::pause});
    rig.point();
    site.restore(site.drill.cluster());
    CHECK(site.has("/large", large));
    CHECK(site.status().vault.away_objects == 5);
    CHECK(site.must(site.stage.client().fsck({})).in_vault == 5);
    CHECK(site.stage.await(ask_monitor(site.stage.client(), RemoveVault{})).code() ==
          Code::conflict);
    CHECK(site.status().vault.trouble == "the job fetch is paused");

    // Another endpoint leads to an empty bucket.
    site.drill.watch.reset();
    bucket.keys.clear();
    const AddVault elsewhere{{"s3://sim/zdfs", "http://empty.invalid"}, {"owner", {"secret"}}};
    CHECK(site.stage.await(ask_monitor(site.stage.client(), elsewhere)).code() == Code::conflict);
    CHECK(site.status().vault.away_objects == 5);
  }

  TEST_CASE("the nodes keep a dead object for the point under way") {
    VaultRig rig(0s);
    auto& [bucket, site] = rig;
    rig.begin({.every_ms = 3000});
    site.ask(ControlTask{"vault", TaskAction::limit, kObjectBytes / 20});
    site.put("/first", noise_of(1));
    site.put("/second", noise_of(2));
    const std::string key = rig.key_of("/second");
    REQUIRE(site.stage.world.run_until([&rig] { return rig.bucket.count("objects/") == 1; }, 30s));
    site.remove("/second");
    site.stage.world.run_for(15s);
    CHECK(site.status().content.dead == 1);
    CHECK_FALSE(bucket.keys.contains(key));
    site.stage.world.run_for(10s);
    CHECK(bucket.keys.contains(key));
  }

  TEST_CASE("the vault is at most 3 min behind, and the health tells when the bucket is away") {
    VaultRig rig;
    auto& [bucket, site] = rig;
    rig.begin({.every_ms = kVaultEveryMsDefault, .patience_ms = 100'000});
    for (int i = 0; i < 14; ++i) {
      site.put("/busy", std::to_string(i));
      site.stage.world.run_for(10s);
      CHECK(site.status().vault.age_ms <= kVaultEveryMsDefault + 2000);
    }
    CHECK(bucket.count("points/") == 3);
    bucket.refuses = [](const std::string&) { return true; };
    site.put("/more", noise_of(1));
    site.stage.world.run_for(101s);
    const ClusterStatus away = site.status();
    CHECK(away.health == "degraded");
    CHECK(away.reason.find("the bucket does not answer") != std::string::npos);
    bucket.refuses = nullptr;
    rig.point();
    site.stage.world.run_for(1s);
    CHECK(site.status().health == "ok");
  }

  TEST_CASE("a bucket that is away for an hour delays no request, and fills no disk") {
    VaultRig rig(0s);
    auto& [bucket, site] = rig;
    rig.begin({.every_ms = kVaultEveryMsDefault});
    bucket.refuses = [](const std::string&) { return true; };
    for (uint64_t minute = 0; minute <= 60; ++minute) {
      const Duration before = site.stage.world.now();
      site.put("/busy", noise_of(minute));
      CHECK(site.stage.world.now() - before < 200ms);
      site.stage.world.run_for(1min);
      // The file, and perhaps its former content for the attempt under way.
      for (const NodeStatus& node : site.status().nodes) CHECK(node.heartbeat.blocks <= 2);
    }
    CHECK(site.status().health == "degraded");
    bucket.refuses = nullptr;
    rig.point();
    CHECK(bucket.count("objects/") == 1);
    site.restore(site.drill.cluster());
    CHECK(site.has("/busy", noise_of(60)));
  }

  TEST_CASE("a restore onto disks that are too small says so, and goes on with larger ones") {
    constexpr uint64_t kFiles = 20;
    constexpr uint64_t kFileBytes = 300'000;
    VaultRig rig;
    auto& [bucket, old] = rig;
    for (uint64_t i = 0; i < kFiles; ++i) old.put("/" + std::to_string(i), noise_of(i, kFileBytes));
    rig.begin();
    old.drill.set_fire();
    Site heir(bucket, 2, 24h, 4 << 20);
    heir.stage.world.run_for(old.stage.world.now());
    heir.restore(old.drill.cluster());
    heir.stage.world.run_for(30s);
    const ClusterStatus full = heir.status();
    CHECK(full.vault.away_objects > 0);
    CHECK(full.vault.lost_objects == 0);
    CHECK(full.reason.find("does not come from the vault") != std::string::npos);
    const Result<std::string> last = heir.get("/" + std::to_string(kFiles - 1));
    REQUIRE_FALSE(last);
    CHECK(last.error().text.find("add disks") != std::string::npos);

    heir.stage.enlarge_disks(kFiles * kFileBytes);
    heir.stage.world.run_for(30s);
    CHECK(heir.status().vault.away_objects == 0);
    for (uint64_t i = 0; i < kFiles; ++i)
      CHECK(heir.has("/" + std::to_string(i), noise_of(i, kFileBytes)));
  }

  TEST_CASE("a check mends the vault, also an emptied one, and prunes with a key that may") {
    VaultRig rig(0s);
    auto& [bucket, site] = rig;
    for (uint64_t i = 0; i < 3; ++i) site.put("/" + std::to_string(i), noise_of(i));
    rig.begin({.key = {SimBucket::kKeeperKey, {"secret"}}, .keep_ms = 5000});
    site.drill.watch.reset();  // the test itself breaks the bucket
    const std::map<std::string, std::string> good = bucket.keys;
    bucket.keys.erase(rig.key_of("/0"));
    bucket.keys[rig.key_of("/1")] = good.at(rig.key_of("/2"));
    bucket.keys.erase(bucket.keys.lower_bound("heads/"));
    const VaultCheck found = site.check({.all = true});
    CHECK(found.missing == 2);
    CHECK(found.damaged == 1);
    CHECK(found.beyond_repair == 0);
    rig.point();
    CHECK(bucket.keys.at(rig.key_of("/0")) == good.at(rig.key_of("/0")));
    CHECK(bucket.keys.at(rig.key_of("/1")) == good.at(rig.key_of("/1")));

    site.remove("/0");
    site.stage.world.run_for(15s);
    CHECK(site.check().refusal.find("403") != std::string::npos);
    CHECK(bucket.count("objects/") == 3);
    bucket.keys["objects/notes.txt"] = "not of the vault";
    CHECK(site.check({.key = {"owner", {"secret"}}}).deleted_points > 0);
    CHECK(bucket.count("objects/") == 2 + 1);
    CHECK(bucket.count("points/") == 1);

    bucket.keys.clear();
    site.put("/new", noise_of(7));
    rig.point();
    site.restore(site.drill.cluster());
    CHECK(site.has("/1", noise_of(1)));
    CHECK(site.has("/new", noise_of(7)));
  }

  TEST_CASE("the chunk of a stream has the same content after a move") {
    VaultRig rig;
    auto& [bucket, site] = rig;
    site.use_pool({.name = "cold", .code = {2, 1}}, "/cold");
    const auto stream = std::make_shared<MemorySource>(noise_of(1, kBlockBytesMin + 1), true);
    TransferOptions options;
    options.block_bytes = kBlockBytesMin;
    site.must(site.stage.client().put(stream, "/s", options));
    rig.begin();
    site.ask(MovePath{"/s", "cold"});
    site.stage.world.run_for(15s);
    REQUIRE(site.ask(ListMoves{}).orders.front().objects == 1);

    site.drill.watch.reset();  // the test itself breaks the bucket
    const auto lost = bucket.keys.extract(rig.key_of("/s"));
    REQUIRE(site.check().missing == 1);
    rig.point();
    CHECK((bucket.keys.at(lost.key()) == lost.mapped()));
  }

  TEST_CASE("a rehearsal only reads the vault, and a restore takes it from a cluster that runs") {
    VaultRig rig(0s);
    auto& [bucket, old] = rig;
    old.put("/a", noise_of(1));
    old.put("/b", noise_of(2));
    rig.begin({.keep_ms = 60'000});
    const int64_t before_ms = old.now_ms();
    old.remove("/a");
    old.stage.world.run_for(5s);
    rig.point();
    const size_t points = bucket.count("points/");
    {
      Site drill(bucket, 2);
      drill.stage.world.run_for(old.stage.world.now());
      bucket.requests.clear();
      drill.restore(old.drill.cluster(), before_ms, true);
      CHECK(drill.has("/a", noise_of(1)));
      drill.put("/new", noise_of(3));
      drill.stage.world.run_for(5s);
      CHECK(drill.status().cluster != old.drill.cluster());
      CHECK(bucket.count_requests("GET objects/") == 1);
      CHECK(drill.check({.all = true}).missing == 0);
      CHECK(bucket.count_requests("PUT") + bucket.count_requests("DELETE") == 0);
    }
    old.stage.world.run_for(70s);  // by its own table, it could prune /a now
    Site heir(bucket, 3, 0s);
    heir.stage.world.run_for(old.stage.world.now());
    heir.restore(old.drill.cluster(), before_ms);
    CHECK(heir.has("/a", noise_of(1)));
    REQUIRE(heir.drill.await_point());
    CHECK(heir.check().deleted == 0);
    CHECK(bucket.count("points/") > points);

    bucket.requests.clear();
    CHECK(old.drill.check().code() == Code::fenced);
    old.put("/late", noise_of(4));
    old.stage.world.run_for(5s);
    CHECK(bucket.count_requests("PUT") + bucket.count_requests("DELETE") == 0);
    CHECK(old.status().vault.role == kVaultReplaced);
    CHECK(old.status().reason.find("taken the vault") != std::string::npos);
    old.ask(RemoveVault{});
    const AddVault again{{"s3://sim/zdfs", "http://bucket.invalid"}, {"owner", {"secret"}}};
    CHECK(old.stage.await(ask_monitor(old.stage.client(), again)).code() == Code::fenced);

    old.stage.world.run_for(3min);
    heir.stage.world.run_for(old.stage.world.now() - heir.stage.world.now());
    CHECK(heir.check().deleted_points >= points);
    CHECK(heir.check({.all = true}).missing == 0);
  }

  TEST_CASE("a restore names what the vault lacks, and the pools get their shapes again") {
    VaultRig rig;
    auto& [bucket, site] = rig;
    site.use_pool({.name = "cold", .encrypted = true, .code = {2, 1}}, "/cold");
    site.use_pool({.name = "scratch"}, "/tmp");
    site.ask(SetPoolVault{"scratch", true});
    site.put("/cold/a", noise_of(1));
    site.put("/tmp/old", noise_of(2));
    site.must(site.stage.client().create_snapshot("s", "/tmp"));
    site.remove("/tmp/old");
    site.put("/damaged", noise_of(3));
    rig.begin();
    CHECK(bucket.count("objects/") == 2);
    site.drill.watch.reset();
    std::string& damaged = bucket.keys.at(rig.key_of("/damaged"));
    damaged[100] ^= 1;

    site.restore(site.drill.cluster());
    site.put("/cold/b", noise_of(4));
    CHECK(site.has("/cold/a", noise_of(1)));
    CHECK(site.get("/damaged").error().has_reason(reason::kLost));
    std::set<std::string> named;
    FsckOptions options;
    options.found = [&named](const FsckFinding& finding) {
      if (finding.fault != FsckFault::no_copy) return;
      named.insert(finding.path + (finding.former ? "@" + finding.former->snapshot : ""));
    };
    site.must(site.stage.client().fsck(options));
    CHECK(named == std::set<std::string>{"/damaged", "/tmp/old@s"});
    CHECK(site.status().warnings.front().find("could not bring 2 objects") != std::string::npos);

    damaged[100] ^= 1;
    site.check();
    site.drill.start_all_machines();
    REQUIRE(site.drill.await_home());
    CHECK(site.status().vault.lost_objects == 1);
    CHECK(site.has("/damaged", noise_of(3)));
    for (const char* path : {"/cold/a", "/cold/b"}) {
      CHECK(site.ask(OpenFile{.path = path, .codes = true, .frames = true}).layout.code ==
            ErasureCode{2, 1});
    }
    CHECK(site.has("/cold/b", noise_of(4)));
    CHECK(site.status().pools.front().replicas == 2);
    site.stage.world.run_for(2s);
    CHECK(site.status().health == "degraded");
    const std::vector<TroubledFile> lost = site.ask(ListTroubledFiles()).files;
    REQUIRE(lost.size() == 1);
    CHECK(to_json(lost.front()) == to_json(TroubledFile{"/tmp/old", true, "s"}));
    CHECK(site.ask(AcceptLoss{1}).files == 1);
    site.stage.world.run_for(2s);
    CHECK(site.status().health == "ok");
    CHECK(audit(site.stage.cluster.monitors().front()->table()) == "");

    site.ask(RemoveVault{});
    rig.begin();
    site.must(site.stage.client().delete_snapshot("s"));
    site.ask(ForgetHistory{"/"});
    site.stage.world.run_for(30s);
    CHECK(site.status().vault.lost_objects == 0);
  }

  TEST_CASE("an object that no node gives holds the points up only for a while") {
    VaultRig rig;
    auto& [bucket, site] = rig;
    site.stage.cluster.vault.unreadable_patience = 20s;
    Process& head = *site.stage.cluster.monitors().front();
    head.kill(Crash::process);
    head.start();
    rig.begin();
    site.ask(ControlTask{"vault", TaskAction::pause});
    site.put("/a", noise_of(1));
    for (Process* node : site.stage.cluster.storages()) node->kill(Crash::process);
    site.ask(ControlTask{"vault", TaskAction::resume});
    site.stage.world.run_for(15s);
    CHECK(bucket.count("points/") == 1);
    rig.point();
    CHECK(site.status().reason.find("lacks 1 object") != std::string::npos);
    site.stage.cluster.start_all();
    site.stage.world.run_for(10s);
    CHECK(site.status().vault.unreadable_objects == 0);
    CHECK(bucket.count("objects/") == 1);
  }
}
