// What the vault says about itself, compared with the truth.
#include "messages/cluster/vault_restore.h"
#include "tests/sim/everything/vault_ordeal.h"
#include "tests/sim/everything/vault_rig.h"
#include "tests/sim/mounts/audit.h"

using namespace dfs;
using namespace dfs::sim;
using namespace dfs::sim::everything;

namespace {

// The tests break the bucket, so nobody watches it.
struct HarmedVault : VaultRig {
  void fill(uint64_t files, const AddVault& settings = {}) {
    for (uint64_t i = 0; i < files; ++i) site.put("/" + std::to_string(i), noise_of(i));
    begin(settings);
    site.drill.watch.reset();
  }
  void refuse(const std::string& beginning) {
    bucket.refuses = [beginning](const std::string& request) {
      return request.starts_with(beginning);
    };
  }
  void check_doubt(const std::string& words) {
    const ClusterStatus now = site.status();
    CAPTURE(now.reason);
    CHECK_FALSE(now.vault.current);
    CHECK(now.health == "degraded");
    CHECK(now.reason.find(words) != std::string::npos);
  }
  void await_trust() {
    REQUIRE(site.drill.await_status(
        "trust", [](const ClusterStatus& now) { return now.vault.current && now.health == "ok"; }));
  }
  void restart_head() {
    Process& head = *site.stage.cluster.monitors().front();
    head.kill(Crash::process);
    head.start();
  }
};

}  // namespace

TEST_SUITE("sim") {
  TEST_CASE("the probes of an idle log add no point to the vault") {
    Scenario scenario = calm_scenario(1, 24h, 0);
    scenario.options.unreachable_after = 10s;
    scenario.options.probe_log_after = 20s;
    VaultRig rig(scenario);
    rig.begin();
    rig.site.stage.world.run_for(3min);
    const LogIndex applied = rig.site.status().applied;
    const auto points = rig.bucket.count_requests("PUT points/");
    REQUIRE(points > 0);
    rig.site.stage.world.run_for(70s);
    CHECK(rig.site.status().applied >= applied + 3);
    CHECK(rig.bucket.count_requests("PUT points/") == points);
    CHECK(rig.site.status().vault.current);
  }

  TEST_CASE_FIXTURE(HarmedVault, "a cluster from the past finds its future on the next page") {
    bucket.habits.page_entries = 1;
    begin();
    CHECK(VaultOrdeal(site.stage, bucket, site.drill).return_to_past());
  }

  TEST_CASE_FIXTURE(HarmedVault,
                    "a cluster from the past stops, and resumes without a first copy") {
    site.put("/old", noise_of(1));
    begin();
    REQUIRE(VaultOrdeal(site.stage, bucket, site.drill).return_to_past());
    CHECK(bucket.count_requests("PUT " + key_of("/old")) == 1);
    const std::vector<VaultTimeline> timelines = site.ask(ListVaultPoints()).timelines;
    REQUIRE(timelines.size() == 2);
    CHECK(timelines[1].origin.cause == kTimelineOfResume);
    CHECK((timelines[1].origin.continues < timelines[0].newest));
    CHECK(site.stage.await(ask_monitor(site.stage.client(), ResumeVault())).code() ==
          Code::conflict);
  }

  TEST_CASE("a cluster takes its vault back from a drill, and later prunes what both have left") {
    VaultRig rig(0s);
    auto& [bucket, site] = rig;
    site.put("/kept", noise_of(1));
    site.put("/gone", noise_of(2));
    rig.begin({.keep_ms = 30'000});
    Site drill(bucket, 2);
    drill.stage.world.run_for(site.stage.world.now());
    drill.restore(site.drill.cluster());
    drill.put("/drill", noise_of(3));
    REQUIRE(drill.drill.await_point());
    REQUIRE(site.drill.check().code() == Code::fenced);
    CHECK(site.ask(ListVaultFiles{}).point.writer == 1);
    site.remove("/gone");
    site.put("/new", noise_of(4));
    site.stage.world.run_for(20s);
    site.ask(ResumeVault());
    rig.point();
    CHECK(bucket.count_requests("PUT objects/") == 4);
    CHECK(site.ask(ListVaultFiles{"/", {site.now_ms() - 10'000}}).point.writer == 1);
    CHECK(site.ask(ListVaultFiles{"/drill", {.timeline = 2}}).point.writer == 2);
    CHECK(site.check().deleted == 0);
    CHECK(drill.drill.check().code() == Code::fenced);
    site.stage.world.run_for(1min);
    CHECK(site.check({.all = true}).missing == 0);
    CHECK(bucket.count("objects/") == 2);
  }

  TEST_CASE_FIXTURE(HarmedVault, "each doubt ends the state up to date, until it is settled") {
    fill(1, {.patience_ms = 20'000});
    await_trust();
    SUBCASE("a check fails, and a new leader knows that") {
      refuse("LIST objects/");
      CHECK_FALSE(site.drill.check());
      restart_head();
      check_doubt("the last check of the vault has failed");
    }
    SUBCASE("content must be sent again") {
      bucket.keys.erase(key_of("/0"));
      refuse("PUT");
      CHECK(site.check().missing == 1);
      check_doubt("has lost keys");
    }
    SUBCASE("the bucket of an idle cluster is gone") {
      site.stage.world.run_for(1min);
      refuse("");
      site.stage.world.run_for(1min);
      check_doubt("does not answer");
    }
    SUBCASE("no check runs") {
      site.ask(ControlTask{"vault", TaskAction::pause});
      site.stage.cluster.vault.check_period = 10s;
      restart_head();
      site.stage.world.run_for(31s);
      check_doubt("no check of the vault has ended");
      site.ask(ControlTask{"vault", TaskAction::resume});
    }
    SUBCASE("the clock goes back") {
      refuse("");
      for (const auto& process : site.stage.world.processes()) process->wall_skew_ms = -86'400'000;
      site.stage.world.run_for(90s);
      check_doubt("the clock has gone back");
    }
    bucket.refuses = nullptr;
    await_trust();
  }

  TEST_CASE_FIXTURE(HarmedVault, "a removed vault spoils the health until somebody confirms it") {
    fill(0);
    site.ask(RemoveVault());
    check_doubt("was removed");
    CHECK(site.ask(RemoveVault{true}).address == "s3://sim/zdfs");
    CHECK(site.status().health == "ok");
  }

  TEST_CASE_FIXTURE(HarmedVault, "a daily check mends all bad keys, although it reads a sample") {
    fill(60);
    const std::map<std::string, std::string> good = bucket.keys;
    SUBCASE("the list shows that they are cut off") {
      bucket.keys.at(key_of("/7")).clear();
      bucket.keys.at(key_of("/8")).pop_back();
      const VaultCheck found = site.check();
      CHECK(found.damaged == 2);
      CHECK(found.read < 40);
    }
    SUBCASE("the sample meets some of them") {
      for (int i = 0; i < 40; ++i) bucket.keys.at(key_of("/" + std::to_string(i)))[99] ^= 1;
      CHECK(site.check().damaged == 40);
    }
    await_trust();
    CHECK(std::ranges::includes(bucket.keys, good));
  }

  TEST_CASE_FIXTURE(HarmedVault, "a key that always fails stops nothing else") {
    fill(2);
    bucket.refuses = [key = key_of("/0")](const std::string& request) {
      return request.ends_with(key);
    };
    uint64_t lost = 1;
    SUBCASE("a restore gives it up") {}
    SUBCASE("a check gives it a spare") {
      CHECK(site.check().damaged == 1);
      await_trust();
      CHECK(site.check({.all = true}).damaged == 0);
      lost = 0;
    }
    site.restore(site.drill.cluster());
    site.stage.world.run_for(20s);
    CHECK(site.status().vault.away_objects == 0);
    CHECK(site.status().vault.lost_objects == lost);
    CHECK(site.get("/0").ok() == (lost == 0));
    CHECK(site.has("/1", noise_of(1)));
  }

  TEST_CASE_FIXTURE(HarmedVault,
                    "the list drops the points behind a lost piece, until it is back") {
    fill(1);
    const size_t sound = bucket.count("points/");
    site.put("/a", "a");
    point();
    auto piece = bucket.keys.extract(std::prev(bucket.keys.lower_bound("objects/")));
    site.put("/b", "b");
    point();
    const size_t lost = bucket.count("points/") - sound;
    CHECK(site.check().lost_points == lost);
    await_trust();
    CHECK(site.ask(ListVaultPoints()).points.size() == bucket.count("points/") - lost);
    CHECK(site.status().warnings.back().starts_with("the vault has lost 2 points"));
    bucket.keys.insert(std::move(piece));
    CHECK(site.check().lost_points == 0);
    CHECK(site.ask(ListVaultPoints()).points.size() == bucket.count("points/"));
  }

  TEST_CASE_FIXTURE(HarmedVault, "a bad label stops neither a check nor a restore") {
    fill(1);
    SUBCASE("a bit has flipped") {
      bucket.keys.at(vault::kLabelName).back() ^= 1;
    }
    SUBCASE("it always fails") {
      bucket.refuses = [](const std::string& request) { return request.ends_with(" vault"); };
      CHECK(site.check().missing == 0);
    }
    site.restore(site.drill.cluster());
    CHECK(site.has("/0", noise_of(0)));
  }

  TEST_CASE_FIXTURE(HarmedVault,
                    "a bucket from the past gets all that it lacks, without an order") {
    fill(1);
    const std::map<std::string, std::string> past = bucket.keys;
    site.put("/a", noise_of(1));
    await_trust();
    bucket.keys = past;
    site.put("/b", noise_of(2));
    await_trust();
    site.restore(site.drill.cluster());
    CHECK(site.has("/a", noise_of(1)));
    CHECK(site.has("/b", noise_of(2)));
  }

  TEST_CASE_FIXTURE(HarmedVault, "a healing that meets a bad key ends the state up to date") {
    fill(2);
    bucket.keys.erase(key_of("/0"));
    site.drill.lose_blocks(site.stage.cluster.storages().size());
    site.stage.world.run_for(1min);
    check_doubt("has lost keys");
    CHECK(site.has("/1", noise_of(1)));
  }

  TEST_CASE_FIXTURE(HarmedVault, "the vault heals content from before a restore") {
    fill(8);
    site.restore(site.drill.cluster());
    site.drill.start_all_machines();
    REQUIRE(site.drill.await_home());
    site.drill.lose_blocks(site.stage.cluster.storages().size());
    site.stage.world.run_for(1min);
    for (uint64_t i = 0; i < 8; ++i) CHECK(site.has("/" + std::to_string(i), noise_of(i)));
  }

  TEST_CASE_FIXTURE(HarmedVault, "a prune keeps the last point that can be restored") {
    fill(1, {.keep_ms = 5000});
    site.stage.world.run_for(30s);
    site.put("/a", "a");
    point();
    site.stage.world.run_for(30s);
    const auto newest = std::prev(bucket.keys.lower_bound("vault"));
    newest->second.clear();
    const std::string last_good = std::prev(newest)->first;
    CHECK(site.check().lost_points == 1);
    CHECK(bucket.keys.contains(last_good));
  }

  TEST_CASE_FIXTURE(HarmedVault, "the cluster rehearses with each seventh check") {
    site.stage.cluster.vault.check_period = 10s;
    restart_head();
    fill(3);
    site.stage.world.run_for(15s);
    const VaultStatus first = site.status().vault;
    CHECK(first.rehearsed_ms > 0);
    CHECK(first.rehearsal_failure == "");
    site.stage.world.run_for(50s);
    CHECK(site.status().vault.rehearsed_ms == first.rehearsed_ms);
    site.stage.world.run_for(25s);
    CHECK(site.status().vault.rehearsed_ms > first.rehearsed_ms);
  }

  TEST_CASE_FIXTURE(HarmedVault,
                    "a rehearsal finds a point with another table, which no check sees") {
    fill(1);
    await_trust();
    vault::Store store(bucket.open({}), "s3://sim", site.drill.cluster(), site.stage.saved_keys,
                       true);
    const std::string name = std::prev(bucket.keys.lower_bound("vault"))->first;
    vault::Point forged = *store.get_as<vault::Point>(name);
    forged.at.hash ^= 1;
    REQUIRE(store.put(name, {encode(forged)}).ok());
    CHECK(site.check({.all = true}).damaged == 0);
    CHECK(site.drill.check({.rehearse = true}).code() == Code::conflict);
    point();
    check_doubt("the last rehearsal of the vault has failed");
    await_trust();
  }

  TEST_CASE_FIXTURE(HarmedVault,
                    "the vault heals what the nodes have lost, and fetches nothing else") {
    site.use_pool({.name = "cold", .encrypted = true, .code = {2, 1}}, "/cold");
    site.put("/cold/a", noise_of(50));
    fill(8);
    bucket.requests.clear();
    site.drill.lose_blocks(1);
    site.stage.world.run_for(1min);
    CHECK(bucket.count_requests("GET objects/") == 0);
    REQUIRE(VaultOrdeal(site.stage, bucket, site.drill).lose_blocks());
    CHECK(site.has("/cold/a", noise_of(50)));
    for (uint64_t i = 0; i < 8; ++i) CHECK(site.has("/" + std::to_string(i), noise_of(i)));
    await_trust();
    CHECK(audit(site.stage.cluster.monitors().front()->table()) == "");
  }
}
