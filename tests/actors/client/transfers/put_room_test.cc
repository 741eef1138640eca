// Puts into a cluster that has no room for them yet.
#include <doctest/doctest.h>

#include "tests/actors/client/fake_cluster.h"

namespace dfs {
namespace {

using std::chrono::seconds;

TEST_SUITE("client") {
  TEST_CASE("a put waits while the cluster makes room, says so, and no longer than its deadline") {
    FakeCluster cluster(2, 2);
    size_t refusals = 10;
    std::map<std::string, std::string> cause{{"makes_room", "1"}};
    cluster.refuse_plan = [&](const PlanFile&) -> std::optional<Error> {
      if (refusals == 0) return std::nullopt;
      --refusals;
      return Error{Code::no_space, "the nodes are full", cause, 1000};
    };
    TransferOptions options;
    SUBCASE("there is room after a while") {
      const std::string bytes = pattern(2 * kMiB);
      const Result<TransferReport> report = cluster.put(bytes, options);
      REQUIRE_MESSAGE(report.ok(), report.error().text);
      CHECK(cluster.logged("waiting for room") == 1);
      CHECK(cluster.get() == bytes);
    }
    SUBCASE("there is none in time") {
      options.deadline = seconds(5);
      const Instant begun = cluster.bus.now();
      CHECK(cluster.put(pattern(2 * kMiB), options).code() == Code::no_space);
      CHECK(cluster.bus.now() - begun < seconds(7));
      CHECK(refusals > 0);
    }
    SUBCASE("nothing more can be freed") {
      cause.clear();
      CHECK(cluster.put(pattern(2 * kMiB), options).code() == Code::no_space);
      CHECK(refusals == 9);
    }
  }

  TEST_CASE("a commit waits for heads that have no room, unless none will come") {
    FakeCluster cluster(2, 2);
    cluster.refuse_commit = [&](const CommitFile&) -> std::optional<Error> {
      if (cluster.commits.size() > 2) return std::nullopt;
      return Error{Code::no_space, "the heads are full", {{"reason", "heads_full"}}, 200};
    };
    SUBCASE("room is made") {
      const std::string bytes = pattern(2 * kMiB);
      REQUIRE(cluster.put(bytes).ok());
      CHECK(cluster.logged("waiting for room") == 1);
      CHECK(cluster.get() == bytes);
    }
    SUBCASE("the nodes are full too, and nothing more can be freed") {
      cluster.refuse_plan = [](const PlanFile& plan) -> std::optional<Error> {
        if (plan.object == 0) return std::nullopt;
        return Error{Code::no_space, "the nodes are full", {}, 0};
      };
      CHECK(cluster.put(pattern(2 * kMiB)).code() == Code::no_space);
      CHECK(cluster.commits.size() == 1);
    }
  }
}

}  // namespace
}  // namespace dfs
