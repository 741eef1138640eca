// A put whose groups change after its plan.
#include <doctest/doctest.h>

#include "messages/reasons.h"
#include "tests/actors/client/fake_cluster.h"

namespace dfs {
namespace {

TEST_SUITE("client") {
  TEST_CASE("a group whose epoch grew is not written at the old one") {
    FakeCluster cluster(4, 2);
    cluster.refuse_write = [&](NodeId, const WriteBlock& part) -> std::optional<Error> {
      if (part.epoch >= 11) return std::nullopt;
      for (GroupRoute& route : cluster.groups) route.epoch = 11;
      return Error{Code::stale_map, "the group changed", {{"epoch", "11"}}, 0};
    };
    const std::string bytes = pattern(8 * kMiB);
    const Result<TransferReport> report = cluster.put(bytes);
    REQUIRE_MESSAGE(report.ok(), report.error().text);
    for (const GroupWrites& writes : cluster.commits[0].writes) CHECK(writes.epoch == 11);
    CHECK(cluster.logged("storage node failed, using others") == 0);
  }

  TEST_CASE("a block does not try each group of a plan that is out of date") {
    const Error refusals[] = {
        {Code::stale_map, "the group changed"},
        {Code::denied, "the grant has expired", {{"reason", reason::kExpired}}},
    };
    for (const Error& refusal : refusals) {
      for (const bool plans_same_groups : {true, false}) {
        CAPTURE(refusal.text);
        CAPTURE(plans_same_groups);
        FakeCluster cluster(kLayoutGroupsMax, 2);
        size_t refused = 0;
        cluster.refuse_write = [&](NodeId, const WriteBlock& part) -> std::optional<Error> {
          if (part.epoch >= 11) return std::nullopt;
          if (++refused > 1) return refusal;
          for (GroupRoute& route : cluster.groups) route.epoch = 11;
          if (!plans_same_groups) cluster.groups = {cluster.groups.back()};
          return refusal;
        };
        const std::string bytes = pattern(kMiB);
        const Result<TransferReport> report = cluster.put(bytes);
        REQUIRE_MESSAGE(report.ok(), report.error().text);
        CHECK(refused == 2);
        CHECK(cluster.get() == bytes);
      }
    }
  }

  TEST_CASE("blocks wait for the plan that another block has asked for") {
    FakeCluster cluster(kLayoutGroupsMax, 2);
    cluster.plan_latency = milliseconds(500);
    std::map<uint32_t, int> refusals;  // by block
    cluster.refuse_write = [&](NodeId, const WriteBlock& part) -> std::optional<Error> {
      if (part.epoch >= 11) return std::nullopt;
      cluster.groups = {cluster.groups.back()};
      cluster.groups.back().epoch = 11;
      ++refusals[part.index];
      return Error{Code::stale_map, "the group changed"};
    };
    TransferOptions options;
    options.jobs = 8;
    options.block_bytes = kMiB;
    const std::string bytes = pattern(8 * kMiB);
    const Result<TransferReport> report = cluster.put(bytes, options);
    REQUIRE_MESSAGE(report.ok(), report.error().text);
    CHECK(refusals.size() > 1);
    for (const auto& [block, count] : refusals) CHECK(count <= 2);
    CHECK(cluster.get() == bytes);
  }

  TEST_CASE("a block leaves groups that refuse it, whatever the next plan says") {
    for (const bool plans_again : {true, false}) {
      CAPTURE(plans_again);
      FakeCluster cluster(8, 2);
      cluster.refuse_write = [](NodeId, const WriteBlock& part) -> std::optional<Error> {
        if (part.group > 3) return std::nullopt;
        return Error{Code::stale_map, "this node is not a member"};
      };
      cluster.refuse_plan = [&](const PlanFile& plan) -> std::optional<Error> {
        if (plans_again || plan.object == 0) return std::nullopt;
        return Error{Code::no_space, "no room for another file of this size"};
      };
      const std::string bytes = pattern(kMiB);
      const Result<TransferReport> report = cluster.put(bytes);
      REQUIRE_MESSAGE(report.ok(), report.error().text);
      CHECK(cluster.commits[0].layout.group_of(0) == 4);
      CHECK(cluster.get() == bytes);
    }
  }

  TEST_CASE("a commit refused as stale sends the blocks of those groups elsewhere") {
    FakeCluster cluster(4, 2);
    cluster.refuse_commit = [&](const CommitFile&) -> std::optional<Error> {
      if (cluster.commits.size() > 1) return std::nullopt;
      return Error{Code::stale_map, "group 3 changed", {{"groups", "3 4"}}, 0};
    };
    const std::string bytes = pattern(8 * kMiB);
    const Result<TransferReport> report = cluster.put(bytes);
    REQUIRE_MESSAGE(report.ok(), report.error().text);
    REQUIRE(cluster.commits.size() == 2);
    CHECK(report->blocks_resent == 4);  // blocks 2, 3, 6 and 7
    CHECK(cluster.commits[1].layout.overrides.size() == 4);
    CHECK(cluster.commits[1].layout.group_of(2) < 3);
    CHECK(cluster.commits[1].layout.group_of(3) < 3);
    CHECK(cluster.commits[1].crc32c == crc32c(bytes));
    REQUIRE(cluster.commit_requests.size() == 2);
    CHECK(cluster.commit_requests[0] != cluster.commit_requests[1]);  // another request
    CHECK(cluster.get() == bytes);
  }

  TEST_CASE("a refused commit with no other group sends its blocks to the same group again") {
    FakeCluster cluster(1, 1);
    cluster.refuse_commit = [&](const CommitFile&) -> std::optional<Error> {
      if (cluster.commits.size() > 1) return std::nullopt;
      return Error{Code::stale_map, "group 1 has too few copies", {{"groups", "1"}}, 0};
    };
    const std::string bytes = pattern(2 * kMiB);
    const Result<TransferReport> report = cluster.put(bytes);
    REQUIRE_MESSAGE(report.ok(), report.error().text);
    CHECK(report->blocks_resent == 2);
    CHECK(cluster.get() == bytes);
  }
}

}  // namespace
}  // namespace dfs
