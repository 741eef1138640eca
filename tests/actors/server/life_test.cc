#include "actors/server/life.h"

#include <doctest/doctest.h>

#include <map>

#include "messages/agents.h"

namespace dfs::server {
namespace {

using Steps = std::vector<Step>;
using enum Step;

const std::string kOwnBroker = "tcp://10.0.0.2:7000";
const ServerDuty kUsualDuty{{{"tcp://10.0.0.1:7000"}, {"key"}}, {"gateway"}};
const HeadFiles kFilesOfHead{true, true, {"cluster", 2, "uuid"}};

BootPlan plan_of_member() {
  return {.state = {.card = kUsualDuty.card,
                    .gateway_key = kUsualDuty.gateway_key,
                    .address = "10.0.0.2"},
          .broker = kOwnBroker,
          .brokers = kUsualDuty.card.brokers};
}

struct TestLife : Life {
  explicit TestLife(HeadFiles files = {}, BootPlan plan = plan_of_member())
      : Life(std::move(plan), "/data", std::move(files), true) {}

  Steps steps() {
    Steps taken;
    while (const std::optional<Step> step = next()) {
      taken.push_back(*step);
      done(*step, outcomes[*step]);
    }
    return taken;
  }
  Steps after(const ServerDuty& duty) {
    hear_duty(duty, {});
    return steps();
  }
  Steps after_tick() {
    tick();
    return steps();
  }
  Steps last_steps() {
    roles_have_stopped();
    return steps();
  }

  std::map<Step, Result<void>> outcomes;
};

TEST_CASE("life: a founder tells its password before it saves that it has") {
  TestLife life({}, {.state = {.founding = true}, .broker = kOwnBroker});
  CHECK(life.steps() == Steps{save, start_head, prepare_cluster, start_node});
  CHECK(life.after(kUsualDuty) ==
        Steps{save, open_doors, welcome, save, forget_flags, announce_ready});
  CHECK_FALSE(life.state().founding);
}

TEST_CASE("life: a gateway runs on with a former key while that counts") {
  TestLife life;
  life.steps();
  ServerDuty duty = kUsualDuty;
  duty.former_gateway_keys = {std::exchange(duty.gateway_key, {"next"})};
  life.after(duty);
  CHECK(life.state().gateway_key == duty.gateway_key);
  CHECK_FALSE(life.begins_anew());
  duty.former_gateway_keys.clear();
  life.after(duty);
  CHECK(life.begins_anew());
}

TEST_CASE("life: a closed door stops nothing, is named once, and is tried until it opens") {
  TestLife life(kFilesOfHead);
  life.outcomes[open_doors] = Error{Code::usage, "a bad certificate"};
  CHECK(life.steps() == Steps{save, start_head, start_node, open_doors, welcome, announce_ready});
  CHECK(life.take_notices().at(0).why == "a bad certificate");
  CHECK(life.after_tick() == Steps{open_doors});
  CHECK(life.take_notices().empty());
  life.outcomes.clear();
  CHECK(life.after_tick() == Steps{open_doors, announce_ready});
  CHECK(life.after_tick().empty());
}

TEST_CASE("life: a duty from before the start of a head does not take its keys") {
  TestLife life;
  life.after(kUsualDuty);
  ServerDuty chosen = kUsualDuty;
  chosen.be_head = true;
  life.hear_duty(chosen, {});
  REQUIRE(life.next() == save);
  life.done(save, {});
  CHECK(life.after(kUsualDuty) == Steps{install_keys, start_head});
  CHECK_FALSE(life.offer().willing);
}

TEST_CASE("life: a former head goes only after the stop, and stays aside after a restore") {
  for (const uint64_t incarnation : {0, 1}) {
    TestLife life(kFilesOfHead);
    ServerDuty duty = kUsualDuty;
    duty.incarnation = incarnation;
    duty.former_head = 7;
    life.after(duty);
    REQUIRE_FALSE(life.begins_anew());
    duty.former_head = 2;
    CHECK(life.after(duty) == Steps{retire_head});
    life.hear_retirement(HeadRetired());
    CHECK(life.steps() == Steps{stop});
    CHECK(life.last_steps() ==
          Steps{incarnation == 0 ? delete_head : set_head_aside, delete_head_keys, save});
  }
}

TEST_CASE("life: a former head stays while it rescues, and keeps what it could not rescue") {
  TestLife life(kFilesOfHead);
  ServerDuty duty = kUsualDuty;
  life.after(duty);
  duty.former_head = 2;
  Result<HeadRetired> answer = HeadRetired{.rescues = true};
  const auto ask = [&](int times) {
    for (; times > 0; --times) {
      REQUIRE(life.after(duty) == Steps{retire_head});
      life.hear_retirement(answer);
    }
  };
  ask(2 * Life::kTriesToRetire);
  SUBCASE("it says so") {
    answer = HeadRetired{.keeps = true};
    ask(1);
  }
  SUBCASE("it does not answer") {
    answer = Error{Code::timeout, "no answer"};
    ask(Life::kTriesToRetire);
  }
  CHECK(life.steps() == Steps{stop});
  CHECK(life.last_steps() == Steps{set_head_aside, delete_head_keys, save});
}

TEST_CASE("life: the head of a removed node goes on until the leader lists it no more") {
  TestLife life(kFilesOfHead);
  life.steps();
  life.lose_node({Code::denied, "", {{"reason", kNodeRemoved}}});
  for (const bool is_listed : {false, false, true, false, false, false}) {
    REQUIRE(life.after_tick() == Steps{check_listing});
    life.hear_listing(is_listed);
  }
  CHECK(life.steps() == Steps{stop});
  SUBCASE("then all secrets go") {
    CHECK(life.last_steps() == Steps{delete_head, delete_head_keys, delete_node_keys, save});
  }
  SUBCASE("a head that cannot be deleted keeps its keys") {
    life.outcomes[delete_head] = Error{Code::io_error, "read-only"};
    CHECK(life.last_steps() == Steps{delete_head});
  }
}

TEST_CASE("life: it begins anew for a new head only when the disk has that address") {
  TestLife life;
  life.steps();
  life.outcomes[save] = Error{Code::no_space, "full"};
  life.find_heads({"tcp://10.0.0.9:7000"});
  CHECK(life.steps() == Steps{save});
  life.outcomes.clear();
  CHECK(life.after_tick() == Steps{save, stop});
  CHECK(life.begins_anew());
}

TEST_CASE("life: --replace counts at the first address of a node, until nobody is left there") {
  BootPlan plan = plan_of_member();
  plan.replaces = true;
  const DiskFacts used{.home = "/data", .cluster_of_node = "cluster"};
  const auto replaces_at = [&](const DiskFacts& disks, const std::string& broker) {
    place_at(plan, disks, broker);
    return TestLife({}, plan).offer().replaces;
  };
  CHECK_FALSE(replaces_at(used, kOwnBroker));
  CHECK(replaces_at({}, kOwnBroker));
  CHECK(replaces_at(used, kOwnBroker));
  SUBCASE("another address") {
    CHECK_FALSE(replaces_at(used, "tcp://10.0.0.3:7000"));
  }
  SUBCASE("the word of the leader") {
    TestLife life({}, plan);
    ServerDuty duty = kUsualDuty;
    duty.has_predecessor = false;
    life.after(duty);
    plan.state = life.state();
  }
  CHECK_FALSE(replaces_at(used, kOwnBroker));
}

}  // namespace
}  // namespace dfs::server
