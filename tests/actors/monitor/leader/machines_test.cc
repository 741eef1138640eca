// A leader among servers: it replaces heads, and lets one machine at a time stop.
#include "actors/monitor/leader/head_keeper.h"
#include "actors/monitor/maintenance_requests.h"
#include "messages/crypto/join_token.h"
#include "tests/actors/monitor/heads.h"

namespace dfs {
namespace {

// Four servers. The first three have the head with their number, and the fourth is a spare.
struct FourServers : TestHeads {
  static constexpr Duration kReplaceAfter = 8s;

  FourServers() : TestHeads(4) {
    for (NodeId node = 1; node <= 4; ++node) {
      MonitorSettings& settings = at(node).settings;
      settings.head_keys = {{std::string(64, 'a')}, {std::string(64, 'b')}};
      settings.replace_head_after = kReplaceAfter;
      settings.repair_after = 2s;
      settings.groups = 4;
      if (node < 4) start_head(node);
    }
    const std::string token = make_join_token();
    REQUIRE(ask(AddJoinToken{hash_of_token(token), 60'000, 4, Welcome::head}).ok());
    for (NodeId node = 1; node <= 4; ++node) {
      Join join;
      join.uuid = std::string(32, static_cast<char>('0' + node));
      join.endpoint = "tcp://head-" + std::to_string(node) + ":7005";
      join.token = token;
      join.feature_level = kShardsLevel;
      REQUIRE(ask(join).ok());
      running.insert(node);
    }
    pass(2s);
    REQUIRE(voters() == 3);
  }
  void start_head(NodeId node) {
    at(node).start();
    REQUIRE(run_until([&] { return at(node).ready.has_value(); }));
    folders[node] = node;
  }
  void pass(Duration time) {
    for (Duration passed{}; passed < time; passed += 500ms) {
      for (const NodeId node : running) {
        beat(node, 0);
        asker = "storage/" + std::to_string(node);
        const std::string broker = moved == node ? "tcp://new:7000" : at(node).settings.broker;
        const auto duty = ask(GetServerDuty{broker, folders[node] == 0, folders[node]});
        if (duty) duties[node] = *duty;
        asker = "client/1";
      }
      run(500ms);
    }
  }
  void stop(NodeId node) {
    running.erase(node);
    at(node).cut = true;
  }
  // The nodes give their signs of life while the leader waits for them.
  uint64_t begin_asking(const MaintainNode& request) {
    const uint64_t id = ++last_id;
    tell(*leader(), request, id);
    return id;
  }
  Result<MaintenanceReply> answer_to(uint64_t id) {
    for (int i = 0; i < 10 && answer(id) == nullptr; ++i) pass(500ms);
    REQUIRE(answer(id) != nullptr);
    return reply_as<MaintenanceReply>(*answer(id));
  }
  Result<MaintenanceReply> maintain(const MaintainNode& request) {
    return answer_to(begin_asking(request));
  }
  ClusterStatus status() { return *ask(GetStatus()); }

  std::set<NodeId> running;
  std::map<NodeId, MemberId> folders;
  std::map<NodeId, ServerDuty> duties;
  NodeId moved = 0;
  uint64_t last_id = 1'000'000;
};

}  // namespace

TEST_SUITE("monitor") {
  TEST_CASE("machines: a spare replaces a silent head, whose server is a spare again later") {
    FourServers cluster;
    CHECK(cluster.status().may_fail.machines == 1);
    cluster.stop(3);
    cluster.pass(FourServers::kReplaceAfter - 2s);
    CHECK_FALSE(cluster.duties[4].be_head);
    CHECK(cluster.status().may_fail.machines == 0);
    cluster.pass(3s);
    CHECK(cluster.duties[4].be_head);
    CHECK(cluster.voters() == 3);
    cluster.start_head(4);
    cluster.pass(2s);
    CHECK(cluster.status().heads.heads.back().head == 4);
    CHECK(cluster.status().heads.heads.size() == 3);
    CHECK(cluster.status().may_fail.machines == 1);
    cluster.running.insert(3);
    cluster.pass(1s);
    CHECK(cluster.duties[3].former_head == 3);
    cluster.folders[4] = 3;  // as from an old disk
    cluster.pass(1s);
    CHECK(cluster.duties[4].former_head == 3);
    cluster.folders[4] = 4;
    cluster.folders[3] = 0;
    REQUIRE(cluster.ask(RemoveHead{4}).ok());
    cluster.pass(1s);
    CHECK(cluster.duties[3].be_head);
  }

  TEST_CASE("machines: a stop that ends the writes of a pool needs force") {
    FourServers cluster;
    const SetPool wide{
        .name = "wide", .create = true, .min_copies = 2, .groups = 1, .code = {3, 1}};
    REQUIRE(cluster.ask(wide).ok());
    cluster.pass(1s);
    CHECK(cluster.status().may_fail.machines == 0);
    CHECK(cluster.maintain({4}).code() == Code::conflict);
    CHECK(cluster.maintain({.node = 4, .force = true})->warning ==
          "the pool wide takes no writes while the machine is away");
  }

  TEST_CASE("machines: a server has settled when its head answers and votes") {
    FourServers cluster;
    for (NodeId node = 1; node <= 4; ++node) CHECK(cluster.duties[node].unsettled == "");
    cluster.at(3).cut = true;
    cluster.pass(FourServers::kReplaceAfter - 2s);
    CHECK(cluster.duties[3].unsettled == "its head 3 does not answer");
    CHECK(cluster.duties[4].unsettled == "");
    cluster.pass(3s);
    CHECK(cluster.duties[4].unsettled == "the cluster needs it as a head");
  }

  TEST_CASE("machines: --replace waits for a machine that may come back with another address") {
    FourServers cluster;
    cluster.running.erase(4);
    cluster.pass(5s);
    Join join;
    join.uuid = std::string(32, '5');
    join.endpoint = "tcp://head-4:7005";
    join.token = make_join_token();
    GetServerDuty asked{cluster.at(4).settings.broker, false, 0, true};
    std::vector<bool> is_kept;  // after each 40 s
    SUBCASE("a setting gives the address") {
      asked.has_fixed_address = true;
      is_kept = {false};
    }
    SUBCASE("it has the same name") {
      join.host = cluster.status().nodes.back().view.host;
      is_kept = {true, false};
    }
    SUBCASE("it has another name") {
      join.host = "stranger";
      is_kept = {true, true, true};
    }
    REQUIRE(cluster.ask(AddJoinToken{hash_of_token(join.token), 60'000, 1, Welcome::head}).ok());
    REQUIRE(cluster.ask(join).ok());
    for (const bool expected : is_kept) {
      for (int i = 0; i < 80; ++i) {
        cluster.beat(5, 0);
        cluster.asker = "storage/5";
        REQUIRE(cluster.ask(asked).ok());
        cluster.pass(500ms);
      }
      CHECK((cluster.status().nodes.size() == 5) == expected);
    }
  }

  TEST_CASE("machines: a head is no former one for a new address, or a number never given") {
    FourServers cluster;
    cluster.moved = 2;
    cluster.folders[4] = 4;
    cluster.pass(1s);
    CHECK(cluster.duties[2].head == 2);
    CHECK(cluster.duties[2].former_head == 0);
    CHECK(cluster.duties[4].former_head == 0);
  }

  TEST_CASE("machines: a head that an administrator removes does not come back at once") {
    FourServers cluster;
    cluster.stop(4);
    cluster.pass(HeadKeeper::kOfferLasts);
    REQUIRE(cluster.ask(RemoveHead{3}).ok());
    cluster.pass(2s);
    CHECK(cluster.duties[3].former_head == 3);
    cluster.folders[3] = 0;
    REQUIRE(cluster.ask(TransferLead{2}).ok());
    cluster.pass(3s);
    CHECK_FALSE(cluster.duties[3].be_head);
    cluster.run(HeadKeeper::kRest);
    cluster.pass(1s);
    CHECK(cluster.duties[3].be_head);
  }

  TEST_CASE("machines: a drained node is removed only after its server has given up its head") {
    FourServers cluster;
    const auto remove = [&] {
      return cluster.ask(*cluster.leader(), ChangeNode{3, NodeAction::remove}).code();
    };
    REQUIRE(cluster.ask(ChangeNode{3, NodeAction::drain}).ok());
    cluster.pass(1s);
    CHECK(remove() == Code::busy);
    REQUIRE(cluster.duties[4].be_head);
    cluster.start_head(4);
    cluster.pass(2s);
    CHECK(cluster.duties[3].former_head == 3);
    CHECK(remove() == Code::busy);
    cluster.folders[3] = 0;
    cluster.pass(1s);
    CHECK(remove() == Code::ok);
  }

  TEST_CASE("machines: a maintenance holds repairs and the head, until its time is over") {
    FourServers cluster;
    REQUIRE(cluster.maintain({3, MaintainAction::begin, 15'000}).ok());
    CHECK(cluster.status().health == "ok");
    CHECK(cluster.status().may_fail.machines == 0);
    cluster.stop(3);
    REQUIRE(cluster.ask(TransferLead{2}).ok());
    cluster.pass(FourServers::kReplaceAfter + 2s);
    CHECK(cluster.status().nodes[2].view.standing == NodeStanding::in);
    CHECK(cluster.status().reason.find("in maintenance") != std::string::npos);
    CHECK_FALSE(cluster.duties[4].be_head);
    CHECK(cluster.maintain({3, MaintainAction::end}).code() == Code::conflict);
    CHECK(cluster.maintain({4, MaintainAction::end}).ok());
    CHECK(cluster.status().maintenance.nodes == std::vector<NodeId>{3});
    SUBCASE("by itself") {
      cluster.pass(5s);
    }
    SUBCASE("or by force") {
      CHECK(cluster.maintain({3, MaintainAction::end, 1000, true}).ok());
    }
    cluster.pass(1s);
    CHECK(cluster.status().maintenance.nodes.empty());
    CHECK(cluster.status().nodes[2].view.standing == NodeStanding::out);
    CHECK(cluster.duties[4].be_head);
  }

  TEST_CASE("machines: of two administrators who ask at once, one hears yes") {
    FourServers cluster;
    CHECK(cluster.maintain({1, MaintainAction::ask})->successor != 0);
    const uint64_t first = cluster.begin_asking({2, MaintainAction::begin});
    const uint64_t second = cluster.begin_asking({3, MaintainAction::begin});
    CHECK(cluster.answer_to(first).ok());
    CHECK(cluster.answer_to(second).code() == Code::conflict);
    CHECK(cluster.maintain({4, MaintainAction::begin, 1000, true}).code() == Code::conflict);
    CHECK(cluster.maintain({2, MaintainAction::end}).ok());
    CHECK(cluster.maintain({3, MaintainAction::begin}).ok());
    CHECK(cluster.maintain({9}).code() == Code::not_found);
  }

  TEST_CASE("machines: one that died a moment ago does not count for a yes") {
    FourServers cluster;
    cluster.stop(2);
    const Result<MaintenanceReply> reply = cluster.maintain({3, MaintainAction::begin});
    REQUIRE(reply.code() == Code::conflict);
    CHECK(reply.error().text.ends_with("first bring back storage/2 and head 2"));
    CHECK(cluster.maintain({3, MaintainAction::begin, 1000, true})->warning != "");
  }

  TEST_CASE("machines: only so many questions wait") {
    FourServers cluster;
    uint64_t last = 0;
    for (size_t i = 0; i < MaintenanceRequests::kWaitingMax; ++i) last = cluster.begin_asking({4});
    CHECK(cluster.answer_to(cluster.begin_asking({4})).code() == Code::busy);
    CHECK(cluster.answer_to(last).ok());
  }
}

}  // namespace dfs
