// The count of unreadable files, with real nodes and each kind of content.
#include "messages/cluster/troubled_files.h"
#include "messages/doors/packs.h"
#include "tests/sim/everything/door.h"
#include "tests/sim/everything/vault_rig.h"

namespace dfs::sim::everything {

TEST_SUITE("sim") {
  TEST_CASE("census: shards count by their number") {
    VaultRig rig;
    Site& site = rig.site;
    site.use_pool({.name = "cold", .code = {2, 1}}, "/cold");
    site.put("/cold/a", noise_of(1));
    const auto after_stop_of = [&](size_t node) {
      site.stage.cluster.storages()[node]->kill(Crash::process);
      site.stage.world.run_for(10s);
      return to_json(site.status().troubled_files);
    };
    CHECK(after_stop_of(0) == to_json(FileTroubles()));
    CHECK(after_stop_of(1) == to_json(FileTroubles{1, 0}));
    site.drill.lose_blocks(2);
    CHECK(site.drill.await_status(
        "the loss", [](const ClusterStatus& now) { return now.troubled_files.lost == 1; }));
  }

  TEST_CASE("census: packed files, files with an index, and versions of keys are listed") {
    VaultRig rig;
    Site& site = rig.site;
    Stage& stage = site.stage;
    site.ask(StartPacking());
    site.put("/inline", "on the heads");
    site.put("/packed", noise_of(1, 20'000));
    site.put("/sliced", noise_of(2));
    const auto mount = make_mount_door(stage.client(), "/", false, Random(1));
    REQUIRE(stage.await(mount->open()).ok());
    for (uint64_t i = 1; i <= 20; ++i)
      REQUIRE(stage.await(mount->write("/sliced", i * 100'000, "x")).ok());
    site.ask(ChangeBucket{kVersioned});
    site.ask(ChangeBucket{kVersioned, BucketAction::set_versioning, {Versioning::enabled}});
    Scenario scenario;
    scenario.pools.push_back({.name = "default"});
    const auto s3 = make_s3_door(stage.client(), scenario, Random(1));
    const std::string key = std::string(kVersioned) + "/key";
    std::vector<NewFile> former = {{key, noise_of(3)}};
    std::vector<NewFile> latest = {{key, noise_of(4)}};
    REQUIRE(stage.await(s3->store(former)).ok());
    REQUIRE(stage.await(s3->store(latest)).ok());
    stage.world.run_for(stage.options.pack_after + 10s);
    for (Process* node : stage.cluster.storages()) node->kill(Crash::process);
    stage.world.run_for(15s);
    const TroubledFileList list = site.ask(ListTroubledFiles());
    std::set<std::string> named;
    for (const TroubledFile& file : list.files) named.insert(file.path + file.version);
    CHECK(named == std::set<std::string>{"/packed", "/sliced", key, key + former.front().version});
    CHECK(list.troubles.unreadable == 4);
  }
}

}  // namespace dfs::sim::everything
