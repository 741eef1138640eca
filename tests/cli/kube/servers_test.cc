#include <doctest/doctest.h>

#include "actors/volumes/departure.h"
#include "cli/kube/common/key_folder.h"
#include "cli/kube/servers/release.h"
#include "cli/kube/servers/start_plan.h"

namespace dfs::kube {

TEST_SUITE("kube") {
  TEST_CASE("only pod 0 founds a cluster, and only without any sign of another one") {
    for (uint32_t bits = 0; bits < 256; ++bits) {
      const auto bit = [&](int place) { return (bits >> place & 1) != 0; };
      const StartFacts facts{bits & 1, bit(1), bit(2), bit(3), bit(4), bit(5), bit(6), bit(7)};
      if (facts.has_invitation && !facts.has_any_secret) continue;
      CAPTURE(bits);
      const StartPlan plan = plan_start(facts, {"a", "a.ns.svc"});
      const bool is_first =
          facts.pod == 0 && facts.knows_secrets && !facts.others_answer && !facts.has_any_secret;
      CHECK(plan.why.empty() == (plan.start != Start::wait));
      if (facts.has_data) {
        CHECK(plan.start != Start::wait);
        CHECK((plan.start == Start::join) == !facts.is_founding);
        continue;
      }
      CHECK((plan.start == Start::found) == (is_first && !facts.restores));
      CHECK((plan.start == Start::restore) == (is_first && facts.restores));
      CHECK((plan.start == Start::join) ==
            (facts.knows_secrets && facts.has_invitation && facts.others_answer));
      const bool is_left_over =
          facts.pod == 0 && facts.knows_secrets && !facts.others_answer && facts.has_any_secret;
      CHECK(plan.why.ends_with("delete secret a-admin a-driver a-servers") == is_left_over);
    }
  }

  TEST_CASE("a release knows its own pods, claims and nodes, and not those of a similar one") {
    const Release release{"a", "a.ns.svc"};
    CHECK(release.number_of_pod("a-12") == 12);
    CHECK(release.number_of_claim("data-a-3") == 3);
    CHECK(release.number_of_endpoint("tcp://a-4.a.ns.svc:7005#key") == 4);
    for (const char* other : {"data-a-1-3", "data-a-", "data-a-b-3", "data-a-99999999999", "a-3"})
      CHECK_FALSE(release.number_of_claim(other));
    CHECK_FALSE(release.number_of_endpoint("tcp://a-4.a.ns.svc.other:7005"));
  }

  TEST_CASE("keys become settings, and their values stay text") {
    CHECK(settings_text({{"a-file", "secret"}, {"b", "1\n\"2\""}, {"c", ""}, {"ca.crt", "x"}},
                        "/k") == "a-file = \"/k/a-file\"\nb = [\"1\",\"\\\"2\\\"\"]\nc = \"\"\n");
  }

  TEST_CASE("servers leave only if three machines stay, with room for all, and for each pool") {
    ClusterStatus status;
    status.pools.push_back({"default"});
    for (NodeId id = 1; id <= 5; ++id) {
      NodeStatus& node = status.nodes.emplace_back();
      node.view.node = id;
      node.view.host = std::to_string(id);
      node.view.total_bytes = 1000;
      node.heartbeat.used_bytes = 510;
    }
    CHECK(volumes::check_rest(status, {4, 5}, 1020));
    CHECK(volumes::check_rest(status, {3, 4, 5}, 0).code() == Code::too_few_nodes);
    CHECK(volumes::check_rest(status, {4, 5}, 1021).code() == Code::no_space);
    status.pools.push_back({.name = "wide", .code = {3, 2}});
    CHECK(volumes::check_rest(status, {5}, 0).code() == Code::too_few_nodes);
    status.pools.back().retired = true;
    CHECK(volumes::check_rest(status, {5}, 0));
    status.nodes[0].view.state = NodeState::down;
    status.nodes[1].view.host = "3";
    CHECK(volumes::check_rest(status, {5}, 0).code() == Code::too_few_nodes);
  }
}

}  // namespace dfs::kube
