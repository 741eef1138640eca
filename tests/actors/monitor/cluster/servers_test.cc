// Invitations, and what the heads give to the servers that join with them.
#include "messages/cluster/servers.h"

#include <doctest/doctest.h>

#include "actors/monitor/leader/head_keeper.h"
#include "actors/monitor/rows/rows.h"
#include "messages/cluster/sealing.h"
#include "messages/crypto/join_token.h"
#include "messages/reasons.h"
#include "messages/tasks.h"
#include "tests/actors/monitor/test_monitor.h"

namespace dfs {
namespace {

MonitorSettings of_first_server() {
  MonitorSettings settings;
  settings.replicas = 1;
  settings.grows = true;
  settings.join_rule = JoinRule::token;
  settings.head_keys = {{std::string(64, 'a')}, {std::string(64, 'b')}};
  return settings;
}

struct InvitingMonitor : TestMonitor {
  InvitingMonitor() : TestMonitor(of_first_server()) {}

  std::string invite(Welcome welcome) {
    std::string token = make_join_token();
    REQUIRE(ask(AddJoinToken{hash_of_token(token), 60'000, 1, welcome}).ok());
    return token;
  }
  NodeId add(const std::string& token) {
    const char digit = static_cast<char>('1' + nodes.size());
    Join request;
    request.uuid = std::string(32, digit);
    request.endpoint = std::string("tcp://server-") + digit + ":7005";
    request.token = token;
    request.key = std::string(64, digit);
    const Result<JoinReply> joined = ask(request);
    REQUIRE(joined.ok());
    nodes[joined->node] = NodeSim{1};
    return joined->node;
  }
  Result<ServerDuty> duty_of(NodeId node, bool willing = true) {
    from = "storage/" + std::to_string(node);
    return ask(GetServerDuty{"tcp://server-" + std::to_string(node) + ":7000", willing});
  }
  Result<HeadKeys> keys_for(NodeId node) {
    from = "storage/" + std::to_string(node);
    return ask(TakeHeadKeys{});
  }
  std::string refusal(const DescribeCluster& request) {
    const Result<ClusterCard> card = ask(request);
    return card ? "" : card.error().cause.at("reason");
  }
};

}  // namespace

TEST_SUITE("monitor") {
  TEST_CASE("servers: a check of an invitation tells what is wrong, and does not use it") {
    InvitingMonitor monitor;
    const std::string token = monitor.invite(Welcome::head);
    CHECK(monitor.ask(DescribeCluster{})->brokers == std::vector<std::string>{"tcp://head-1:7000"});
    CHECK(monitor.refusal({token, true}) == "");
    CHECK(monitor.refusal({make_join_token(), false}) == kTokenUnknown);
    CHECK(monitor.refusal({monitor.invite(Welcome::node), true}) == kTokenUnknown);
    monitor.add(token);
    CHECK(monitor.refusal({token, true}) == kTokenUsed);
    CHECK(monitor.refusal({token, false}) == "");
    monitor.pass(61s);
    CHECK(monitor.refusal({token, false}) == kTokenExpired);
  }

  TEST_CASE("servers: the second node brings the second copy, unless there are more already") {
    InvitingMonitor monitor;
    monitor.add(monitor.invite(Welcome::head));
    CHECK(monitor.map().pools.front().replicas == 1);
    uint32_t wanted = 2;
    SUBCASE("as founded") {}
    SUBCASE("raised by hand") {
      wanted = 3;
      REQUIRE(monitor.ask(SetPool{kDefaultPool, false, wanted}).ok());
    }
    monitor.add(monitor.invite(Welcome::node));
    CHECK(monitor.map().pools.front().replicas == wanted);
    CHECK(monitor.map().pools.front().min_copies == 1);
  }

  TEST_CASE("servers: the founder gets its duty only when the groups have its node") {
    InvitingMonitor monitor;
    const NodeId founder = monitor.add(monitor.invite(Welcome::head));
    CHECK(monitor.duty_of(founder).code() == Code::busy);
    monitor.pass(1s);
    CHECK(monitor.duty_of(founder).ok());
    CHECK(monitor.map().groups.front().members == std::vector<NodeId>{founder});
  }

  TEST_CASE("servers: the keys of the heads go only to those that complete three heads") {
    InvitingMonitor monitor;
    const NodeId plain = monitor.add(monitor.invite(Welcome::node));
    const NodeId humble = monitor.add(monitor.invite(Welcome::server));
    const NodeId second = monitor.add(monitor.invite(Welcome::head));
    const NodeId third = monitor.add(monitor.invite(Welcome::head));
    const NodeId spare = monitor.add(monitor.invite(Welcome::head));
    CHECK(monitor.duty_of(plain).code() == Code::denied);
    CHECK(monitor.duty_of(plain).error().has_reason(reason::kRole));
    CHECK(monitor.duty_of(spare + 1).error().cause.empty());  // its join tells it what to do
    CHECK_FALSE(monitor.duty_of(humble)->be_head);
    CHECK_FALSE(monitor.duty_of(second)->be_head);
    CHECK(monitor.keys_for(second).code() == Code::denied);
    CHECK(monitor.duty_of(third)->be_head);
    CHECK_FALSE(monitor.duty_of(spare)->be_head);
    for (const NodeId node : {plain, humble, spare})
      CHECK(monitor.keys_for(node).code() == Code::denied);
    CHECK(monitor.events("head-keys-given").empty());
    CHECK(monitor.keys_for(second)->cluster_secret.bytes == std::string(64, 'b'));
    REQUIRE(monitor.events("head-keys-given").size() == 1);

    SUBCASE("one that is no longer willing makes room") {
      CHECK_FALSE(monitor.duty_of(third, false)->be_head);
    }
    SUBCASE("so does one that is silent") {
      monitor.pass(6s);
      CHECK_FALSE(monitor.duty_of(second)->be_head);
    }
    CHECK(monitor.duty_of(spare)->be_head);
    CHECK(monitor.keys_for(third).code() == Code::denied);
  }

  TEST_CASE("servers: a spare that comes later does not take the place of a chosen one") {
    InvitingMonitor monitor;
    for (int i = 0; i < 3; ++i) monitor.add(monitor.invite(Welcome::head));
    CHECK_FALSE(monitor.duty_of(2)->be_head);
    CHECK(monitor.duty_of(3)->be_head);
    CHECK(monitor.duty_of(2)->be_head);
    CHECK_FALSE(monitor.duty_of(1)->be_head);
    CHECK(monitor.keys_for(1).code() == Code::denied);
    CHECK(monitor.duty_of(3)->be_head);
  }

  TEST_CASE("servers: a spare that starts no head lets the next one try") {
    InvitingMonitor monitor;
    for (int i = 0; i < 3; ++i) monitor.add(monitor.invite(Welcome::head));
    const auto pass = [&](Duration time) {
      for (Duration passed{}; passed < time; passed += 1s) {
        for (const NodeId node : {1u, 2u, 3u}) (void)monitor.duty_of(node);
        monitor.pass(1s);
      }
    };
    pass(HeadKeeper::kStartMax - 2s);
    CHECK_FALSE(monitor.duty_of(3)->be_head);
    pass(5s);
    CHECK(monitor.duty_of(3)->be_head);
  }

  TEST_CASE("servers: each has its own key for its gateway, also after a restart") {
    InvitingMonitor monitor;
    const NodeId one = monitor.add(monitor.invite(Welcome::server));
    const NodeId other = monitor.add(monitor.invite(Welcome::server));
    const std::string key = monitor.duty_of(one)->gateway_key.bytes;
    CHECK(key.starts_with("storage/1:"));
    CHECK(key.substr(10) != monitor.duty_of(other)->gateway_key.bytes.substr(10));
    monitor.restart();
    CHECK(monitor.duty_of(one)->gateway_key.bytes == key);
  }

  TEST_CASE("servers: a gateway's key ends when the sealing key and the cluster's key have ended") {
    InvitingMonitor monitor;
    SealingKeys ring = std::string(64, 'c');
    monitor.settings.seal_with(ring);
    monitor.settings.store_sealing_keys = [](const SealingKeys&) { return Result<void>(); };
    monitor.restart();
    const NodeId node = monitor.add(monitor.invite(Welcome::server));
    monitor.add(monitor.invite(Welcome::server));
    const Blob former = monitor.duty_of(node)->gateway_key;
    ring.use(std::string(64, 'd'));
    REQUIRE(monitor.ask(ChangeSealingKey{{ring.present()}, ring.ring()}).ok());
    CHECK(monitor.duty_of(node)->gateway_key != former);
    CHECK(monitor.duty_of(node)->former_gateway_keys == std::vector{former});
    monitor.settings.seal_with(ring);
    monitor.settings.head_keys.cluster_keys = {std::string(64, 'e')};
    monitor.restart();
    CHECK(monitor.duty_of(node)->former_gateway_keys.empty());
  }

  TEST_CASE("servers: a cluster without keys makes no invitation") {
    TestMonitor monitor;
    CHECK(monitor.ask(AddJoinToken{hash_of_token("x"), 1000, 1, Welcome::head}).code() ==
          Code::invalid);
  }
}

}  // namespace dfs
