// A calm simulated cluster with a vault, for unit tests.
#pragma once

#include <doctest/doctest.h>

#include "actors/client/ask.h"
#include "actors/client/memory_files.h"
#include "actors/monitor/rows/vault_rows.h"
#include "tests/sim/checkers.h"
#include "tests/sim/everything/vault_drill.h"

namespace dfs::sim::everything {

using namespace std::chrono_literals;

inline constexpr size_t kObjectBytes = 70'000;  // too large for a pack

inline std::string noise_of(uint64_t seed, size_t size = kObjectBytes) {
  Random random(seed);
  std::string bytes(size, '\0');
  for (char& byte : bytes) byte = static_cast<char>(random.next());
  return bytes;
}

inline Scenario calm_scenario(uint64_t seed, Duration history, uint64_t capacity) {
  Scenario scenario;
  if (capacity != 0) {
    scenario.options.capacity_bytes = capacity;
    scenario.options.segment_bytes = 256 << 10;
  }
  scenario.options.seed = seed;
  scenario.options.groups = 2;
  scenario.options.clients = 0;
  scenario.options.history_retention = history;
  scenario.options.scrub_period = scenario.options.digest_period = 24h;
  scenario.options.object_retention = 24h;
  return scenario;
}

// One cluster that uses the bucket.
struct Site {
  Site(SimBucket& bucket, uint64_t seed, Duration history = 24h, uint64_t capacity = 0)
      : Site(bucket, calm_scenario(seed, history, capacity)) {}
  Site(SimBucket& bucket, const Scenario& scenario) : stage(scenario), drill(stage, bucket, 24h) {}
  ~Site() {
    for (const std::string& fault : stage.findings.faults) FAIL_CHECK(fault);
  }
  Site(const Site&) = delete;
  Site& operator=(const Site&) = delete;

  void start() {
    stage.cluster.start_all();
    REQUIRE(Checkers(stage.world, stage.cluster, stage.options, stage.findings)
                .wait_until_healthy(60s));
  }
  template <class T>
  T must(Task<Result<T>> flow) {
    Result<T> done = stage.await(std::move(flow));
    if (!done) FAIL(done.error().describe());
    return std::move(*done);
  }
  template <Request R>
  auto ask(R request) {
    return must(ask_monitor(stage.client(), std::move(request)));
  }
  void put(const std::string& path, const std::string& bytes) {
    must(stage.client().put(std::make_shared<MemorySource>(bytes), path, {}));
  }
  Result<std::string> get(const std::string& path, const Moment& at = {}) {
    const auto sink = std::make_shared<MemorySink>();
    TransferOptions options;
    options.at = at;
    DFS_CHECK(stage.await(stage.client().get(path, sink, options)));
    return sink->bytes();
  }
  bool has(const std::string& path, const std::string& bytes, const Moment& at = {}) {
    const Result<std::string> got = get(path, at);
    if (!got) MESSAGE(got.error().describe());
    return got && *got == bytes;
  }
  void remove(const std::string& path) { must(stage.client().remove(path, true)); }
  void use_pool(SetPool pool, const std::string& directory) {
    pool.create = true;
    pool.groups = 1;
    must(stage.client().set_pool(pool));
    must(stage.client().make_dir(directory, false));
    must(stage.client().set_attributes({.path = directory, .set_pool = true, .pool = pool.name}));
    stage.world.run_for(1s);
  }
  ClusterStatus status() { return must(stage.client().status()); }
  VaultCheck check(const CheckVault& request = {}) {
    const Result<VaultCheck> found = drill.check(request);
    if (!found) FAIL(found.error().describe());
    return *found;
  }
  int64_t restore(const std::string& cluster, int64_t until_ms = INT64_MAX,
                  bool rehearses = false) {
    const Result<int64_t> time_ms = drill.restore(cluster, 1, until_ms, rehearses);
    if (!time_ms) FAIL(time_ms.error().describe());
    return *time_ms;
  }
  int64_t now_ms() { return stage.world.processes().front()->right_wall_ms(); }

  Stage stage;
  VaultDrill drill;
};

// The bucket comes first, because the heads use it until they end.
struct VaultRig {
  explicit VaultRig(Duration history = 24h) : site(bucket, 1, history) { site.start(); }
  explicit VaultRig(const Scenario& scenario) : site(bucket, scenario) { site.start(); }
  void begin(AddVault request = {}) {
    if (request.every_ms == 0) request.every_ms = 1000;
    REQUIRE(site.drill.add(request));
    point();
  }
  void point() { REQUIRE(site.drill.await_point()); }
  // The name of the first key of that file.
  std::string key_of(const std::string& path) {
    const ObjectId id = site.must(site.stage.client().stat(path)).object;
    Rows rows(site.stage.cluster.monitors().front()->table());
    return vault::chunk_name({id, 0, rows.require<SavedRow>(keys::saved(id))->stamp});
  }

  SimBucket bucket{[this] { return site.now_ms(); }, 1};
  Site site;
};

}  // namespace dfs::sim::everything
