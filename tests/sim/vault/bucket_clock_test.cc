// Pruning with clocks that are wrong, and a bucket that takes requests anyway.
#include "tests/sim/everything/vault_rig.h"

using namespace dfs;
using namespace dfs::sim;
using namespace dfs::sim::everything;

namespace {

constexpr int64_t kSkewMs = 40 * 86'400'000LL;

struct SkewedVault : VaultRig {
  // Two starts, because the heads doubt a leap at the first one.
  void shift_clocks(int64_t ms) {
    for (const auto& process : site.stage.world.processes()) process->wall_skew_ms += ms;
    for (int start = 0; start < 2; ++start) {
      Process& head = *site.stage.cluster.monitors().front();
      head.kill(Crash::process);
      head.start();
      site.stage.world.run_for(70s);
      site.put("/alive", std::to_string(start));
    }
  }
  void add_points() {
    for (const char* path : {"/a", "/b"}) {
      site.put(path, noise_of(1));
      point();
    }
  }
  void check_no_deletion() {
    const VaultCheck found = site.check();
    CHECK(found.refusal == "");
    CHECK(bucket.count_requests("DELETE points/") == 0);
  }
};

}  // namespace

TEST_SUITE("sim") {
  TEST_CASE_FIXTURE(SkewedVault, "prune: clocks that are ahead make no point old") {
    SUBCASE("the bucket tells all times") {}
    SUBCASE("it tells only the time of its answer") {
      bucket.habits.dates_keys = false;
    }
    SUBCASE("it tells only the times of its keys") {
      bucket.habits.tells_date = false;
    }
    begin();
    add_points();
    shift_clocks(kSkewMs);
    check_no_deletion();
  }

  TEST_CASE_FIXTURE(SkewedVault, "prune: clocks that were behind make no point old") {
    shift_clocks(-kSkewMs);
    begin();
    add_points();
    shift_clocks(kSkewMs);
    check_no_deletion();
  }

  TEST_CASE_FIXTURE(SkewedVault, "prune: clocks that are ahead make no restore old") {
    begin({.keep_ms = 600'000});
    add_points();
    site.stage.world.run_for(11min);
    site.restore(site.drill.cluster());
    point();
    shift_clocks(kSkewMs);
    check_no_deletion();
  }

  TEST_CASE_FIXTURE(SkewedVault, "prune: old points go, whatever the bucket tells of its time") {
    SUBCASE("all") {}
    SUBCASE("the time of its answer") {
      bucket.habits.dates_keys = false;
    }
    SUBCASE("the times of its keys") {
      bucket.habits.tells_date = false;
    }
    SUBCASE("nothing") {
      bucket.habits.tells_date = bucket.habits.dates_keys = false;
    }
    begin({.keep_ms = 30'000});
    add_points();
    site.stage.world.run_for(40s);
    add_points();
    CHECK(site.check().deleted_points >= 2);
  }
}
