// Nodes that nobody reaches, gateways that are silent, and the calls of the webhook.
#include "actors/monitor/health/health_watch.h"

#include "messages/cluster/finding_words.h"
#include "tests/actors/monitor/test_monitor.h"

namespace dfs {
namespace {

struct HookRecord {
  std::vector<std::string> calls;
  bool fails = false;
  int heartbeats = 0;
  std::vector<std::string> closed;  // ports that take no new connection
};

MonitorSettings watching_settings(HookRecord& record) {
  MonitorSettings settings;
  settings.unreachable_after = 10s;
  settings.forget_gateway_after = 60s;
  settings.health_delay = 2s;
  settings.post_health = [&record](const std::string& json) -> Result<void> {
    if (record.fails) return {Code::unavailable, "it is away"};
    record.calls.push_back(json);
    return {};
  };
  settings.send_heartbeat = [&record](const std::string&) {
    ++record.heartbeats;
    return Result<void>();
  };
  settings.examiner = [&record](const ExamineMachine&) {
    return MachineFacts{"", record.closed, {}};
  };
  return settings;
}

// Two nodes, which answer unless they are `deaf`.
struct WatchedCluster : HookRecord, TestMonitor {
  WatchedCluster() : TestMonitor(watching_settings(*this)) {
    bus.on_sent = [this](const FakeBus::Sent& sent) {
      const std::string& to = sent.envelope.header.to;
      if (sent.envelope.header.type != Type::Ping || to == deaf) return;
      bus.after(1ms, [this, pong = FakeBus::answer(sent, Pong{0, to})] { monitor->receive(pong); });
    };
    join_all(2);
    pass(15s);
  }
  ClusterStatus status() { return *ask(GetStatus()); }
  bool says(const std::string& words) { return status().reason.find(words) != std::string::npos; }
  void report(const std::string& name, uint64_t boot, bool leaves = false) {
    REQUIRE(ask(ReportGateway{name, {}, {}, boot, true, leaves}).ok());
  }
  bool has_call(size_t number, const std::string& health) const {
    return calls.size() > number &&
           calls[number].find("\"health\":\"" + health + "\"") != std::string::npos;
  }

  std::string deaf;
};

}  // namespace

TEST_SUITE("monitor") {
  TEST_CASE("a node that sends heartbeats but does not answer makes the health degraded") {
    WatchedCluster cluster;
    SUBCASE("on its connection") {
      cluster.deaf = "storage/2";
    }
    SUBCASE("to new connections") {
      cluster.closed = {"tcp://127.0.0.1:7002"};
    }
    cluster.pass(8s);
    CHECK(cluster.status().health == "ok");
    cluster.pass(10s);
    CHECK(cluster.says("storage/2 sends heartbeats, but monitor/1 cannot reach it"));
    cluster.deaf.clear();
    cluster.closed.clear();
    cluster.pass(8s);
    CHECK(cluster.status().health == "ok");
  }

  TEST_CASE("the word of another node counts, although the leader reaches the node") {
    WatchedCluster cluster;
    cluster.nodes[2].beats = false;
    for (int second = 0; second < 12; ++second) {
      Heartbeat beat{2, cluster.nodes[2].boot, ++cluster.nodes[2].sequence};
      beat.unreached = {1};
      cluster.hear(beat);
      cluster.pass(1s);
    }
    CHECK(cluster.says("storage/1 sends heartbeats, but storage/2 cannot reach it"));
  }

  TEST_CASE("a node tries the next two nodes that are up, and other hosts first") {
    ClusterMap map;
    for (const char* host : {"a", "b", "b", "c", "d"}) {
      map.nodes.push_back({static_cast<NodeId>(map.nodes.size() + 1), "", "", host, ""});
    }
    map.nodes[4].state = NodeState::down;
    const std::vector<NodeView> found = neighbours_of(map, 2);
    REQUIRE(found.size() == 2);
    CHECK(found[0].node == 4);
    CHECK(found[1].node == 1);
    CHECK(neighbours_of(map, 9).empty());
  }

  TEST_CASE("a silent gateway counts for a while, and one that has left does not") {
    WatchedCluster cluster;
    cluster.report("left", 1);
    cluster.report("left", 1, true);
    cluster.report("left", 1);  // it was on its way
    cluster.report("killed", 2);
    cluster.pass(8s);
    CHECK(cluster.status().health == "ok");
    cluster.pass(4s);
    CHECK(cluster.says("the gateway killed is silent"));
    CHECK_FALSE(cluster.says("left"));
    cluster.report("killed", 3);
    cluster.report("killed", 2, true);  // of the former process
    CHECK(cluster.status().health == "ok");
    cluster.pass(65s);
    CHECK(cluster.says("the gateway killed is silent"));
    cluster.pass(10s);
    CHECK(cluster.status().health == "ok");
  }

  TEST_CASE("the leader remembers 128 gateways") {
    WatchedCluster cluster;
    for (size_t i = 0; i <= GatewayRoll::kGatewaysMax; ++i) cluster.report(std::to_string(i), 1);
    CHECK(cluster.status().gateways.size() == GatewayRoll::kGatewaysMax);
  }

  TEST_CASE("the webhook gets each change once, also across a restart") {
    WatchedCluster cluster;
    CHECK(cluster.calls.empty());
    cluster.nodes[1].blocks_bad = 1;
    cluster.pass(1s);
    cluster.nodes[1].blocks_bad = 0;
    cluster.pass(5s);
    CHECK(cluster.calls.empty());
    cluster.nodes[1].blocks_bad = 1;
    cluster.pass(10s);
    CHECK(cluster.has_call(0, "degraded"));
    cluster.restart();
    cluster.pass(20s);
    CHECK(cluster.calls.size() == 1);
    cluster.nodes[1].blocks_bad = 0;
    cluster.pass(5s);
    CHECK(cluster.has_call(1, "ok"));
    REQUIRE(cluster.ask(NoteOutage()).ok());
    cluster.pass(5s);
    CHECK(cluster.has_call(2, "ok"));
    CHECK(cluster.calls.size() == 3);
  }

  TEST_CASE("the webhook hears of a second finding, and of its end, although the word stays") {
    WatchedCluster cluster;
    cluster.nodes[1].blocks_bad = 1;
    cluster.pass(5s);
    cluster.deaf = "storage/2";
    cluster.pass(20s);
    cluster.deaf.clear();
    cluster.pass(15s);
    REQUIRE(cluster.calls.size() == 3);
    CHECK(cluster.calls[1].find("\"began\":[\"node-unreachable/") != std::string::npos);
    CHECK(cluster.calls[2].find("\"ended\":[\"node-unreachable/") != std::string::npos);
    CHECK(cluster.has_call(2, "degraded"));
  }

  TEST_CASE("a new leader knows since when a finding lasts") {
    WatchedCluster cluster;
    cluster.nodes[1].blocks_bad = 1;
    cluster.pass(70s);
    const int64_t since_ms = cluster.status().findings.at(0).since_ms;
    cluster.restart();
    cluster.pass(90s);
    CHECK(cluster.status().findings.at(0).since_ms == since_ms);
    for (const uint64_t blocks : {0, 1}) {
      cluster.nodes[1].blocks_bad = blocks;
      cluster.pass(3s);
    }
    CHECK(cluster.status().findings.at(0).since_ms > since_ms + 150'000);
  }

  TEST_CASE("a problem stops the heartbeat, unless it is muted") {
    WatchedCluster cluster;
    cluster.pass(60s);
    CHECK(cluster.heartbeats == 2);
    cluster.nodes[1].blocks_bad = 1;
    cluster.pass(70s);
    CHECK(cluster.heartbeats == 2);
    CHECK(cluster.ask(MuteFinding{"none", 1000}).code() == Code::not_found);
    REQUIRE(cluster.ask(MuteFinding{cluster.status().findings.at(0).id, 40'000}).ok());
    cluster.pass(3s);
    CHECK(cluster.heartbeats == 3);
    CHECK(cluster.status().health == "degraded");
    for (const uint64_t blocks : {0, 1, 0, 1}) {
      cluster.nodes[1].blocks_bad = blocks;
      cluster.pass(5s);
    }
    CHECK(cluster.calls.size() == 2);  // the first beginning, and its end
    cluster.pass(25s);
    CHECK(cluster.has_call(2, "degraded"));
  }

  TEST_CASE("a mute does not cover a finding that gets worse or spreads") {
    HealthFinding finding{.id = "disk-full", .severity = "problem", .machines = {"b"}};
    const auto mute = lock::KeptFinding::of(finding);
    CHECK(mute.covers(finding));
    SUBCASE("worse") {
      finding.severity = "critical";
    }
    SUBCASE("more files") {
      ++finding.files;
    }
    SUBCASE("writes") {
      finding.effect = kWritesMayFail;
    }
    SUBCASE("spread") {
      finding.machines = {"a", "b"};
    }
    CHECK_FALSE(mute.covers(finding));
  }

  TEST_CASE("the time of a mute and its id have limits") {
    CHECK(MuteFinding{std::string(kFindingIdBytesMax, 'a'), kMuteMsMax}.invalid() == nullptr);
    CHECK(MuteFinding{std::string(kFindingIdBytesMax + 1, 'a')}.invalid() != nullptr);
    CHECK(MuteFinding{"a", kMuteMsMax + 1}.invalid() != nullptr);
  }

  TEST_CASE("64 findings can be muted") {
    WatchedCluster cluster;
    for (size_t i = 0; i <= lock::kMutesMax; ++i) {
      const std::string name = "host" + std::to_string(i) + "/10.1.0." + std::to_string(i) + ":80";
      cluster.report(name, 1);
      cluster.pass(12s);
      const Code code =
          cluster.ask(MuteFinding{cluster.status().findings.at(0).id, kMuteMsMax}).code();
      CHECK(code == (i < lock::kMutesMax ? Code::ok : Code::too_large));
      cluster.report(name, 1, true);
    }
  }

  TEST_CASE("16 changes wait for a webhook that is away, and the latest is the last") {
    WatchedCluster cluster;
    cluster.fails = true;
    for (size_t i = 0; i <= HealthCaller::kWaitingMax; ++i) {
      cluster.nodes[1].blocks_bad ^= 1;
      cluster.pass(5s);
    }
    CHECK(cluster.status().warnings.size() == 1);
    cluster.fails = false;
    cluster.pass(31s);
    CHECK(cluster.calls.size() == HealthCaller::kWaitingMax);
    CHECK(cluster.has_call(HealthCaller::kWaitingMax - 1, "degraded"));
    CHECK(cluster.status().warnings.empty());
  }
}

}  // namespace dfs
