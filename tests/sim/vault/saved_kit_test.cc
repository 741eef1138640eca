// What the health says about the kit, compared with what the kit does.
#include "actors/client/recovery/vault_kit.h"
#include "actors/client/sealing_change.h"
#include "messages/cluster/jobs.h"
#include "messages/crypto/join_token.h"
#include "tests/sim/everything/vault_rig.h"

using namespace dfs;
using namespace dfs::sim;
using namespace dfs::sim::everything;

namespace {

struct KitOwner : VaultRig {
  KitOwner() {
    begin();
    kit = {site.ask(GetVaultPlace()).place, {"owner", {"secret"}}, site.drill.cluster()};
    kit.set_sealing_keys(site.stage.saved_keys);
    in_use = kit;
    site.drill.watch.reset();
  }

  Result<void> add(const VaultKit& given) {
    DFS_CHECK(site.stage.await(add_vault(site.stage.client(), given, {.every_ms = 1000}, {})));
    in_use = given;
    return {};
  }
  void change_sealing_key(bool with_kit) {
    Stage& stage = site.stage;
    stage.saved_keys.use(hash_of_token(std::to_string(++changes)));
    if (with_kit) {
      kit = in_use;
      kit.set_sealing_keys(stage.saved_keys);
      REQUIRE(stage.await(announce_kit(stage.client(), {kit.digest()})).ok());
    }
    REQUIRE(stage.await(dfs::change_sealing_key(stage.client(), stage.saved_keys)).ok());
  }
  // As `vault add`: it writes the kit first.
  void write_kit(bool is_cut_off) {
    kit.set_sealing_keys(site.stage.saved_keys);
    const ConfirmKit written{kit.digest(), true};
    const Result<void> done =
        is_cut_off ? site.stage.await(announce_kit(site.stage.client(), written)) : add(kit);
    REQUIRE(done.ok());
  }

  // The provider takes only the endpoint and the key that the cluster uses.
  bool opens_newest_point() {
    if (!same(kit.place, in_use.place) || !same(kit.key, in_use.key)) return false;
    vault::Store store(bucket.open_directly(), "s3://sim", kit.cluster, kit.sealing_keys(), false);
    return vault::PointReader(store, {}).find(INT64_MAX).ok();
  }
  // Returns whether the kit works.
  bool check_health() {
    site.put("/file", std::to_string(++changes));
    point();
    site.stage.world.run_for(2s);
    const ClusterStatus now = site.status();
    const bool opens = opens_newest_point();
    CAPTURE(now.reason);
    CHECK(opens == now.vault.doubt.empty());
    CHECK(opens != std::ranges::contains(now.findings, kKitOutdated, &HealthFinding::id));
    if (!opens) CHECK(now.health == "degraded");
    return opens;
  }

  VaultKit kit;     // in the safe
  VaultKit in_use;  // its place and its key are those of the cluster
  uint64_t changes = 0;
};

}  // namespace

TEST_SUITE("sim") {
  TEST_CASE("kit: after any changes, the health tells whether it opens the newest point") {
    std::map<bool, size_t> seen;
    for (uint64_t seed = 1; seed <= 4; ++seed) {
      KitOwner owner;
      Random random(seed);
      for (int step = 0; step < 12; ++step) {
        const uint64_t action = random.below(6);
        const bool is_careful = random.chance(0.6);
        INFO("seed ", seed, ", step ", step, ", action ", action, ", careful ", is_careful);
        if (action == 0) owner.site.ask(ControlTask{"vault", TaskAction::pause});
        if (action <= 1) owner.change_sealing_key(is_careful);
        if (action == 0) owner.site.ask(ControlTask{"vault", TaskAction::resume});
        if (action == 2) owner.kit.key.secret.bytes += "!";
        if (action == 3) owner.kit.place.endpoint += ".invalid";
        if (action == 2 || action == 3) owner.write_kit(!is_careful);
        if (action == 4) {
          owner.site.ask(RemoveVault{true});
          if (!is_careful) owner.change_sealing_key(false);
          owner.write_kit(false);
        }
        if (action == 5) {
          Process& head = *owner.site.stage.cluster.monitors().front();
          head.kill(Crash::process);
          head.start();
        }
        ++seen[owner.check_health()];
      }
    }
    CHECK(seen[true] >= 5);
    CHECK(seen[false] >= 5);
  }

  TEST_CASE_FIXTURE(KitOwner, "kit: a new key of a cluster that was replaced shows after resume") {
    Site drill(bucket, 2);
    drill.stage.world.run_for(site.stage.world.now());
    drill.restore(site.drill.cluster());
    REQUIRE(drill.drill.await_point());
    REQUIRE(site.drill.check().code() == Code::fenced);
    change_sealing_key(false);
    site.ask(ResumeVault());
    CHECK_FALSE(check_health());
    CHECK(add(kit).error().text.contains("lacks the present sealing key"));
    write_kit(false);
    CHECK(check_health());
  }

  TEST_CASE_FIXTURE(KitOwner, "kit: the heads take no former one as the saved one") {
    const VaultKit former = kit;
    kit.key.secret.bytes = "another";
    write_kit(false);
    const auto shown = site.stage.await(announce_kit(site.stage.client(), {former.digest()}));
    CHECK(shown.code() == Code::invalid);
    CHECK(check_health());
  }

  TEST_CASE_FIXTURE(KitOwner, "kit: a restore of an earlier point knows the kit that it has used") {
    const int64_t before_ms = site.now_ms();
    change_sealing_key(true);
    REQUIRE(check_health());
    site.restore(site.drill.cluster(), before_ms);
    CHECK(check_health());
  }
}
