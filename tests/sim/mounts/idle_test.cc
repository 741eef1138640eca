// An idle mount renews its session less often, and its leases stay safe.
#include <doctest/doctest.h>

#include "actors/client/ask.h"
#include "tests/sim/checkers.h"
#include "tests/sim/mounts/page_cache.h"
#include "tests/sim/network.h"

namespace dfs::sim {

namespace {

// It has a lease on /d, and has done nothing for a while.
struct IdleMount {
  explicit IdleMount(bool leases = true) {
    cluster.start_all();
    REQUIRE(
        Checkers(world, cluster, options, findings).wait_until_healthy(std::chrono::minutes(1)));
    Client& client = Cluster::client(process());
    kernel.emplace(client.bus());
    system.emplace(client, *kernel, mount::MountSettings{.leases = leases});
    REQUIRE(run(system->start()));
    const auto made =
        run(system->make({}, {{system->root(), "/d"}, {}, FileType::directory, 0755}));
    REQUIRE(made);
    directory = made->info.ino;
    REQUIRE(uses_lease() == leases);
    world.network().on_send = [this](Process& from, const Envelope& envelope) {
      if (&from == &process() && envelope.header.type == Type::RenewMount) ++renewals;
    };
    world.run_for(options.mount_lease + std::chrono::seconds(2));
  }

  Process& process() { return *cluster.mounts().front(); }
  bool uses_lease() {
    return system->common().heads.leases.usable(directory, LeaseKind::read) != nullptr;
  }
  template <class T>
  static Task<void> keep(Task<T> flow, std::optional<T>* result) {
    result->emplace(co_await flow);
  }
  template <class T>
  T run(Task<T> flow) {
    std::optional<T> result;
    TaskScope scope;
    scope.spawn(keep(std::move(flow), &result));
    REQUIRE(world.run_until([&] { return result.has_value(); }, std::chrono::minutes(1)));
    return std::move(*result);
  }
  // Returns how long it took.
  Duration change_from_elsewhere() {
    const Duration begun = world.now();
    REQUIRE(run(ask_monitor(Cluster::client(cluster.checker()), MakeDir{"/d/other"})));
    return world.now() - begun;
  }
  size_t renewals_in(Duration time) {
    renewals = 0;
    const bool had_lease = uses_lease();
    const auto is_troubled = [&] { return system->is_away() || uses_lease() != had_lease; };
    CHECK_FALSE(world.run_until(is_troubled, time));
    return renewals;
  }

  static Options one_mount() {
    Options made;
    made.clients = 0;
    made.mounts = 1;
    return made;
  }

  const Options options = one_mount();
  Findings findings;
  World world{1};
  Cluster cluster{world, options};
  std::optional<PageCache> kernel;
  std::optional<mount::FileSystem> system;
  Ino directory = 0;
  size_t renewals = 0;
};

}  // namespace

TEST_SUITE("sim") {
  TEST_CASE("an idle mount renews every 2.5 s, and at the usual rate with an open file") {
    for (const bool leases : {true, false}) {
      CAPTURE(leases);
      IdleMount idle(leases);
      CHECK(idle.uses_lease() == leases);
      CHECK(idle.renewals_in(std::chrono::minutes(1)) <= 25);
      const auto file = idle.run(idle.system->create({}, {{idle.system->root(), "/f"}},
                                                     {false, true}, mount::IfTaken::fail));
      REQUIRE(file);
      CHECK(idle.renewals_in(std::chrono::milliseconds(600)) >= 1);
      CHECK(idle.renewals_in(std::chrono::seconds(30)) >= (leases ? 58u : 29u));
    }
  }

  TEST_CASE("an idle mount returns a lease at once") {
    IdleMount idle;
    CHECK(idle.change_from_elsewhere() < std::chrono::milliseconds(500));
    CHECK_FALSE(idle.uses_lease());
  }

  TEST_CASE("the lease of a frozen idle mount is broken only when its trust has ended") {
    for (int tenths = 0; tenths < 25; tenths += 6) {
      IdleMount idle;
      idle.world.run_for(std::chrono::milliseconds(100 * tenths));
      idle.process().freeze();
      CHECK(idle.change_from_elsewhere() < std::chrono::seconds(5));
      CHECK_FALSE(idle.uses_lease());
    }
  }
}

}  // namespace dfs::sim
