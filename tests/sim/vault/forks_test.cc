// Which point a restore takes, after what real clusters have done to a vault.
#include "tests/sim/everything/vault_ordeal.h"
#include "tests/sim/everything/vault_rig.h"

using namespace dfs;
using namespace dfs::sim;
using namespace dfs::sim::everything;

namespace {

struct ForkedVault : VaultRig {
  ForkedVault() {
    begin();
    early_ms = site.now_ms();
    site.put("/later", "later");
    point();
  }
  // The number of the timeline, or "fork".
  std::string chosen(int64_t until_ms = INT64_MAX, uint64_t timeline = 0) {
    vault::Store store(bucket.open_directly(), "s3://sim", site.drill.cluster(),
                       site.stage.saved_keys, false);
    const auto found = vault::PointReader(store, {}).choose(until_ms, timeline);
    if (found) return std::to_string(found->name.writer);
    return found.error().text.contains("--vault-timeline") ? "fork" : found.error().text;
  }
  int64_t early_ms = 0;
};

}  // namespace

TEST_SUITE("sim") {
  TEST_CASE_FIXTURE(ForkedVault, "forks: restores of the newest point make none") {
    for (const char* timeline : {"2", "3"}) {
      site.restore(site.drill.cluster());
      point();
      CHECK(chosen() == timeline);
    }
    CHECK(chosen(early_ms) == "1");
  }

  TEST_CASE_FIXTURE(ForkedVault, "forks: a restore of an earlier point makes one") {
    const int64_t before_ms = site.now_ms();
    site.restore(site.drill.cluster(), early_ms);
    point();
    CHECK(chosen() == "fork");
    CHECK(chosen(before_ms) == "1");
    CHECK(chosen(INT64_MAX, 1) == "1");
    CHECK(chosen(INT64_MAX, 2) == "2");
    site.restore(site.drill.cluster());
    point();
    CHECK(chosen() == "fork");
  }

  TEST_CASE_FIXTURE(ForkedVault, "forks: a cluster from the past makes one") {
    REQUIRE(VaultOrdeal(site.stage, bucket, site.drill).return_to_past());
    CHECK(chosen() == "fork");
  }

  TEST_CASE_FIXTURE(ForkedVault, "forks: vault resume overrules a drill") {
    Site drill(bucket, 2);
    drill.stage.world.run_for(site.stage.world.now());
    drill.restore(site.drill.cluster(), early_ms);
    REQUIRE(drill.drill.await_point());
    CHECK(chosen() == "fork");
    site.stage.world.run_for(drill.stage.world.now() - site.stage.world.now());
    REQUIRE(site.drill.check().code() == Code::fenced);
    site.ask(ResumeVault());
    point();
    CHECK(chosen() == "3");
    CHECK(chosen(drill.now_ms()) == "1");
  }

  TEST_CASE_FIXTURE(ForkedVault, "forks: a vault that is removed and added again has none") {
    site.ask(RemoveVault{true});
    begin();
    CHECK(chosen() == "2");
  }
}
