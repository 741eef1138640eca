#include "actors/mount/lane_threads.h"

#include <doctest/doctest.h>
#include <poll.h>

#include <future>

#include "tests/broker/fake_bus.h"

namespace dfs::mount {
namespace {

struct OneWatch : Watching {
  void watch(int descriptor, std::function<void()> ready) override {
    watched.fd = descriptor;
    on_ready = std::move(ready);
  }
  void unwatch(int /*descriptor*/) override { watched.fd = -1; }
  void serve() {
    constexpr int kHangsAfterMs = 120'000;
    REQUIRE(::poll(&watched, 1, kHangsAfterMs) == 1);
    on_ready();
  }

  pollfd watched{-1, POLLIN, 0};
  std::function<void()> on_ready;
};

TEST_CASE("lane threads: lanes that wait delay only their own works") {
  FakeBus bus;
  OneWatch loop;
  LaneThreads threads(bus, loop);
  std::promise<void> release;
  const auto wait = [released = release.get_future().share()] { released.wait(); };
  const auto nothing = [] {};
  for (uint64_t lane = 0; lane < 100; ++lane) threads.start({0, lane}, wait, nothing);
  std::string order;
  threads.start({0, 0}, nothing, [&] { order += 'b'; });
  threads.start({0, 0}, nothing, [&] { order += 'c'; });
  threads.start({1, 0}, nothing, [&] { order += 'a'; });

  bus.advance(5 * LaneThreads::kWaitsAfter);
  loop.serve();
  CHECK(order == "a");
  CHECK(threads.works_in({0, 0}) == 3);

  release.set_value();
  while (!threads.is_idle()) loop.serve();
  CHECK(order == "abc");
}

}  // namespace
}  // namespace dfs::mount
