// The flows of volumes, in a simulated cluster. Their controller is killed at random moments, or
// stands still while its successor works.
#include <doctest/doctest.h>

#include "actors/client/ask.h"
#include "actors/client/memory_files.h"
#include "actors/client/snapshot_lists.h"
#include "actors/client/trees/tree_walk.h"
#include "actors/volumes/provisioner.h"
#include "actors/volumes/volume_snapshots.h"
#include "tests/histories.h"
#include "tests/sim/checkers.h"
#include "tests/sim/cluster.h"
#include "tests/sim/world.h"

namespace dfs::sim {

namespace {

using namespace dfs::volumes;
using Names = std::vector<std::string>;

constexpr uint64_t kSize = 1 << 20;
const Places kPlaces("/k");

Options with_two_controllers(uint64_t seed) {
  Options options;
  options.seed = seed;
  options.heads = 3;
  options.clients = 2;
  return options;
}

class VolumeScene {
 public:
  template <class T>
  using Call = std::function<Task<Result<T>>(Provisioner&, Client&)>;

  explicit VolumeScene(uint64_t seed)
      : options_(with_two_controllers(seed)), world(seed), cluster(world, options_) {
    cluster.start_all();
    REQUIRE(Checkers(world, cluster, options_, findings_).wait_until_healthy(kPatience));
    REQUIRE(run(client().make_dir("/k", false)));
  }

  Client& client() { return Cluster::client(cluster.checker()); }

  template <class T>
  Result<T> run(Task<Result<T>> flow) {
    const auto result = std::make_shared<std::optional<Result<T>>>();
    world.after({}, &cluster.checker(),
                [&] { client().scope().spawn(keep(std::move(flow), result)); });
    REQUIRE(world.run_until([&] { return result->has_value(); }, kPatience));
    return std::move(**result);
  }

  // Asks as a sidecar does, until the answer is final. Up to `faults` controllers fail on the way.
  template <class T>
  Result<T> insist(Call<T> call, uint64_t faults = 4) {
    for (int attempt = 0; attempt < 100; ++attempt) {
      Process& process = *cluster.clients()[turn_];
      if (process.frozen()) process.thaw();
      const auto result = std::make_shared<std::optional<Result<T>>>();
      world.after({}, &process, [this, &process, call, result, turn = turn_] {
        Client& own = Cluster::client(process);
        if (!provisioners_[turn]) provisioners_[turn] = std::make_shared<Provisioner>(own, kPlaces);
        own.scope().spawn(keep(call(*provisioners_[turn], own), result));
      });
      const auto has_answer = [&] { return result->has_value(); };
      const auto moment =
          std::chrono::microseconds(world.random().below(200 << world.random().below(10)));
      if (faults > 0 && !world.run_until(has_answer, moment)) {
        --faults;
        fail(process);
        continue;
      }
      REQUIRE(world.run_until(has_answer, kPatience));
      if (!is_retryable((*result)->code())) return std::move(**result);
      world.run_for(std::chrono::milliseconds(100));
    }
    return Error{Code::timeout, "no final answer"};
  }

  Result<uint64_t> create(const std::string& name, Origin origin = {}, uint64_t bytes = kSize) {
    const Order order{name, {bytes, "", origin}};
    return insist<uint64_t>([=](Provisioner& all, Client&) { return all.create(order); });
  }

  // The controllers that were thought dead go on.
  void settle() {
    for (Process* each : cluster.clients()) {
      if (each->frozen()) each->thaw();
    }
    world.run_for(std::chrono::seconds(30));
  }

  void put(const std::string& path, const std::string& content) {
    REQUIRE(run(client().put(std::make_shared<MemorySource>(content), path, {})));
  }

  Names listing(const std::string& root, uint32_t depth = UINT32_MAX) {
    Names all;
    Result<TreeWalk> walk = run(walk_from(client(), root, {}, {.depth_max = depth}));
    REQUIRE(walk);
    while (const std::optional<WalkedEntry> entry = *run(walk->next())) {
      const std::string sum = entry->directory() ? "" : " " + std::to_string(entry->info.crc32c);
      if (entry->depth > 0) all.push_back(entry->below(root) + sum);
    }
    return all;
  }

  uint64_t quota_of(const std::string& handle) {
    return run(client().quotas({handle, {}}))->quotas.at(0).bytes;
  }

 private:
  static constexpr Duration kPatience = std::chrono::seconds(300);

  template <class T>
  static Task<void> keep(Task<T> flow, std::shared_ptr<std::optional<T>> result) {
    result->emplace(co_await flow);
  }

  void fail(Process& process) {
    if (freezes && world.random().below(2) == 0) {
      process.freeze();
    } else {
      process.kill(Crash::process);
      provisioners_[turn_].reset();
      process.start();
    }
    turn_ = 1 - turn_;
  }

  const Options options_;
  Findings findings_;
  std::array<std::shared_ptr<Provisioner>, 2> provisioners_;
  size_t turn_ = 0;

 public:
  World world;
  Cluster cluster;
  bool freezes = false;
};

Names fill_volume(VolumeScene& scene, const std::string& handle) {
  for (int i = 0; i < 12; ++i) {
    const std::string directory =
        handle + "/d" + std::to_string(i % 3) + "/e" + std::to_string(i % 2);
    REQUIRE(scene.run(scene.client().make_dir(directory, true)));
    scene.put(directory + "/" + std::to_string(i), std::string(i * 1000, 'x'));
  }
  return scene.listing(handle);
}

}  // namespace

TEST_SUITE("sim") {
  TEST_CASE("volumes are whole, and leave nothing behind, although their controller is killed") {
    for (uint64_t seed = 1; seed <= histories(60); ++seed) {
      CAPTURE(seed);
      VolumeScene scene(seed);
      const std::string handle = kPlaces.handle_of("a");
      REQUIRE(scene.create("a"));
      const Names files = fill_volume(scene, handle);
      CHECK(*scene.insist<uint64_t>([=](Provisioner& all, Client&) {
        return all.expand(handle, 2 * kSize);
      }) == 2 * kSize);
      CHECK(scene.quota_of(handle) == 2 * kSize);
      REQUIRE(scene.insist<VolumeSnapshot>([=](Provisioner&, Client& client) {
        return take_snapshot(client, kPlaces, "s", handle);
      }));
      CHECK(scene.create("small", {.volume = handle}).code() == Code::too_large);
      CHECK(scene.create("lost", {.snapshot = "none"}).code() == Code::not_found);
      REQUIRE(scene.create("b", {.volume = handle}, 2 * kSize));
      const auto remove = [&](const std::string& name) {
        return scene.insist<void>(
            [=](Provisioner& all, Client&) { return all.remove(kPlaces.handle_of(name)); });
      };
      REQUIRE(remove("a"));
      REQUIRE(scene.create("c", {.snapshot = "s"}, 3 * kSize));
      CHECK(scene.listing("/k", 2) == Names{"b", "b/data", "c", "c/data"});
      CHECK(scene.listing("/k/b/data") == files);
      CHECK(scene.listing("/k/c/data") == files);
      CHECK(scene.quota_of("/k/c/data") == 3 * kSize);
      CHECK(scene.run(all_snapshots(scene.client(), {}))->size() == 1);
      REQUIRE((remove("b") && remove("c")));
      CHECK(scene.listing("/k").empty());
      scene.settle();  // the heads take a removed tree apart in the background
      CHECK(scene.run(scene.client().quotas({}))->quotas.empty());
    }
  }

  TEST_CASE("a controller that was thought dead changes nothing in a volume that a pod has") {
    for (uint64_t seed = 1; seed <= histories(60); ++seed) {
      CAPTURE(seed);
      VolumeScene scene(seed);
      REQUIRE(scene.create("a"));
      const Names files = fill_volume(scene, "/k/a/data");
      scene.freezes = true;
      // Two controllers may clear each other's copy. A sidecar asks again after any error.
      for (int tries = 0; !scene.create("b", {.volume = "/k/a/data"}); ++tries) REQUIRE(tries < 10);
      REQUIRE(scene.listing("/k/b/data") == files);
      REQUIRE(scene.run(scene.client().remove("/k/b/data/d1", true)));
      scene.put("/k/b/data/d0/e0/6", "of the pod");
      const Names changed = scene.listing("/k/b/data");
      scene.settle();
      CHECK(scene.listing("/k/b/data") == changed);
      CHECK(scene.run(read_record(scene.client(), "/k/b"))->whole);
    }
  }

  TEST_CASE("a sweep removes only the unfinished volumes that have rested for a day") {
    VolumeScene scene(1);
    REQUIRE(scene.create("whole"));
    MakeDir begun{"/k/begun"};
    begun.given.set_xattrs = true;
    begun.given.xattrs = attributes_of({kSize, "", {.volume = "/k/whole/data"}});
    REQUIRE(scene.run(scene.client().make_dir(begun)));
    REQUIRE(scene.run(take_snapshot(scene.client(), kPlaces, "clone-for-begun", "/k/whole/data")));
    REQUIRE(scene.run(scene.client().make_dir("/k/static", false)));
    const auto sweep_after = [&](Duration time) {
      for (Process* each : scene.cluster.clients())
        each->wall_skew_ms = time / std::chrono::milliseconds(1);
      return *scene.insist<uint64_t>([](Provisioner& all, Client&) { return all.sweep(); }, 0);
    };
    CHECK(sweep_after(kAbandonedAfter - std::chrono::minutes(1)) == 0);
    CHECK(sweep_after(kAbandonedAfter + std::chrono::minutes(1)) == 1);
    CHECK(scene.listing("/k", 1) == Names{"static", "whole"});
    CHECK(scene.run(all_snapshots(scene.client(), {}))->empty());
  }
}

}  // namespace dfs::sim
