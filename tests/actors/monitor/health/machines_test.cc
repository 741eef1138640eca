// The machines of a status, what they report about themselves, and the probe of the log.
#include "actors/monitor/health/machine_list.h"
#include "messages/cluster/health.h"
#include "messages/cluster/machine_names.h"
#include "tests/actors/monitor/test_monitor.h"

namespace dfs {
namespace {

MonitorSettings probing_settings() {
  MonitorSettings settings;
  settings.unreachable_after = 1h;
  settings.probe_log_after = 20s;
  return settings;
}

// Node 1 has the address of the head.
struct LabelledCluster : TestMonitor {
  explicit LabelledCluster(const std::vector<std::string>& labels = {"a@head-1", "b@head-2"})
      : TestMonitor(probing_settings()) {
    for (const std::string& label : labels) {
      const std::string number = std::to_string(nodes.size() + 1);
      const auto reply = ask(Join{std::string(32, number[0]), "", "tcp://head-" + number + ":7005",
                                  label, "", 1'000'000, 0, kShardsLevel});
      REQUIRE(reply.ok());
      nodes[reply->node].boot = 1;
    }
    pass(5s);
  }
  ClusterStatus status() { return *ask(GetStatus()); }
  Heartbeat next_beat(NodeId node) { return {node, 1, ++nodes[node].sequence, 0, 1'000'000}; }
  void report(const std::string& name, const GatewayCondition& condition) {
    REQUIRE(ask(ReportGateway{.name = name, .boot = 1, .condition = condition}).ok());
  }
  bool finds(const std::string& code) {
    const ClusterStatus now = status();
    return std::ranges::count(now.findings, code, &HealthFinding::code) != 0;
  }
};

}  // namespace

TEST_SUITE("monitor") {
  TEST_CASE("a machine has a short name if no other has it, and all its roles") {
    LabelledCluster cluster({"a@head-1", "b@head-2", "b@head-3", "7@head-4", "c", "c"});
    cluster.report("c/0.0.0.0:8080", {});
    cluster.report("web/0.0.0.0:8080", {});
    std::string told;
    for (const MachineStatus& machine : cluster.status().machines)
      told += machine.name + ": " + roles_text(machine) + "; ";
    CHECK(told ==
          "7@head-4: node 4; a: node 1, head 1; b@head-2: node 2; b@head-3: node 3; "
          "c: node 5, node 6, gateway; web: gateway; ");
  }

  TEST_CASE("a silent machine keeps its version and its disks, and the disks have a limit") {
    LabelledCluster cluster;
    Heartbeat beat = cluster.next_beat(2);
    beat.version = "1.2.3";
    beat.uptime_ms = 7;
    beat.disks.resize(kListedDisksMax + 1);
    cluster.hear(beat);
    CHECK(cluster.status().machines[1].uptime_ms == 7);
    CHECK(cluster.status().machines[1].disks.empty());
    beat.sequence = cluster.next_beat(2).sequence;
    beat.disks.resize(2);
    cluster.hear(beat);
    cluster.nodes[2].beats = false;
    cluster.pass(cluster.settings.down_after + 2s);
    const MachineList machines = cluster.status().machines;
    CHECK(machines[0].answers);
    CHECK_FALSE(machines[1].answers);
    CHECK(machines[1].address == "head-2");
    CHECK(machines[1].version == "1.2.3");
    CHECK(machines[1].disks.size() == 2);
  }

  TEST_CASE("what a gateway tells about itself becomes a finding") {
    LabelledCluster cluster;
    const int64_t now_ms = cluster.bus.wall_ms();
    const auto health_with = [&](const GatewayCondition& condition, const std::string& code) {
      cluster.report("web", condition);
      CHECK_MESSAGE(cluster.finds(code), code);
      return cluster.status().health;
    };
    CHECK(health_with({.certificate_ends_ms = now_ms + 60'000}, "certificate-ends") == "ok");
    CHECK(health_with({.certificate_ends_ms = now_ms - 60'000}, "certificate-ended") == "degraded");
    CHECK(health_with({.certificate_trouble = "no key"}, "certificate-unloadable") == "ok");
    CHECK(health_with({.overload = "full"}, "gateway-refuses") == "degraded");
    CHECK(health_with({.lacks_memory = true}, "gateway-refuses") == "ok");
    CHECK(health_with({.probe_failure = "no answer"}, "probe-fails") == "degraded");
    cluster.report("web", {.certificate_ends_ms = now_ms + 2 * kEndingSoonMs});
    CHECK_FALSE(cluster.finds("certificate-ends"));
    CHECK(cluster.status().health == "ok");
    ReportGateway wordy{"web"};
    wordy.condition.overload.resize(kTroubleBytesMax + 1);
    CHECK(wordy.invalid() != nullptr);
  }

  TEST_CASE("a server tells of a closed door and a failed probe, and no other one can") {
    LabelledCluster cluster;
    Heartbeat beat = cluster.next_beat(2);
    beat.closed_door = "its port is taken";
    beat.probe_failure = "its disk is read-only";
    cluster.hear(beat, 1);
    CHECK(cluster.status().health == "ok");
    cluster.hear(beat);
    CHECK(cluster.finds("door-closed"));
    CHECK(cluster.finds("probe-fails"));
    cluster.pass(1s);
    CHECK(cluster.status().health == "ok");
  }

  TEST_CASE("the leader probes only an idle log, and that makes no event") {
    LabelledCluster cluster;
    cluster.pass(60s);
    REQUIRE(cluster.ask(MakeDir{"/first"}).ok());
    const LogIndex before = cluster.status().applied;
    cluster.pass(15s);
    REQUIRE(cluster.ask(MakeDir{"/second"}).ok());
    cluster.pass(15s);
    CHECK(cluster.status().applied == before + 1);
    cluster.pass(10s);
    CHECK(cluster.status().applied == before + 2);
    ReadEvents query;
    query.since = before + 1;
    CHECK(cluster.ask(query)->events.empty());
    CHECK(cluster.status().health == "ok");
  }

  TEST_CASE("a probe that the log does not store is a symptom, until it does") {
    LabelledCluster cluster;
    const auto is_told = [&] {
      return cluster.status().reason.find("have not stored an entry") != std::string::npos;
    };
    cluster.pass(60s);
    REQUIRE(cluster.ask(MakeDir{"/last"}).ok());
    cluster.bus.run_mode = FakeBus::RunMode::queued;
    cluster.pass(45s);
    CHECK_FALSE(is_told());
    cluster.pass(10s);
    CHECK(is_told());
    cluster.bus.run_mode = FakeBus::RunMode::immediate;
    while (!cluster.bus.jobs.empty()) cluster.bus.run_job();
    cluster.pass(2s);
    CHECK_FALSE(is_told());
  }

  TEST_CASE("a head fetches the logs of 64 nodes at a time") {
    LabelledCluster cluster;
    CHECK(cluster.ask(GetMachineLog{0}).ok());
    CHECK(cluster.ask(GetMachineLog{9}).code() == Code::not_found);
    for (int i = 0; i < 64; ++i) cluster.tell(GetMachineLog{1});
    CHECK(cluster.ask(GetMachineLog{1}).code() == Code::busy);
  }
}

}  // namespace dfs
