#include "actors/gateway/rest/fsck_run.h"

#include <doctest/doctest.h>

#include "tests/actors/client/fake_cluster.h"

namespace dfs::gateway {
namespace {

Task<Result<FsckSummary>> fsck_of_a_second(Bus& bus, FsckOptions options) {
  for (size_t i = 0; i <= FsckRun::kFaultsKept; ++i) options.found(FsckFinding());
  DFS_AWAIT(sleep(bus, seconds(1)));
  if (options.path != "/") co_return Error{Code::not_found, "it is gone"};
  FsckSummary summary;
  summary.files = 7;
  co_return summary;
}

}  // namespace

TEST_SUITE("gateway") {
  TEST_CASE("one fsck runs at a time, keeps its first faults, and can stop or fail") {
    FakeCluster cluster;
    FsckRun run(cluster.bus);
    const FsckRun::Check check = [&](FsckOptions options) {
      return fsck_of_a_second(cluster.bus, std::move(options));
    };
    REQUIRE(run.start("/", check).ok());
    CHECK(run.start("/", check).code() == Code::conflict);
    cluster.bus.advance(seconds(2));
    run.stop();
    CHECK(run.view().state == "done");
    CHECK(run.view().files == 7);
    CHECK(run.view().faults.size() == FsckRun::kFaultsKept);
    CHECK(run.view().fault_count == FsckRun::kFaultsKept + 1);

    REQUIRE(run.start("/", check).ok());
    run.stop();
    cluster.bus.advance(seconds(2));
    CHECK(run.view().state == "stopped");

    REQUIRE(run.start("/other", check).ok());
    cluster.bus.advance(seconds(2));
    CHECK(run.view().state == "failed");
    CHECK(run.view().trouble == "it is gone");
  }
}

}  // namespace dfs::gateway
