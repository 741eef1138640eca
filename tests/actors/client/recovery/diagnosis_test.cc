#include "actors/client/diagnosis.h"

#include <doctest/doctest.h>

namespace dfs {
namespace {

Symptoms of_healthy_cluster() {
  Symptoms symptoms;
  symptoms.version = "0.3.0";
  symptoms.status.health = "ok";
  symptoms.status.secure = true;
  symptoms.status.heads.time_ms = 1'000'000;
  symptoms.status.archive = {true, {1, 2, 3}, 3};
  symptoms.map.pools = {PoolView{"default"}};
  symptoms.map.groups = {GroupView{0, 1, {1, 2}}};
  for (NodeId node = 1; node <= 3; ++node) {
    const std::string host = "host-" + std::to_string(node);
    symptoms.brokers.push_back("tcp://" + host + ":7000");
    symptoms.map.heads.push_back({node, symptoms.brokers.back()});
    symptoms.map.nodes.push_back({node, "", "tcp://" + host + ":7005", host, ""});
    symptoms.examination.machines.push_back(
        {"storage/" + std::to_string(node), "", "", false, {"0.3.0", {}, {}}});
  }
  return symptoms;
}

// Such as "warning copies: …", for each finding that is not `ok`.
std::string findings_in(const Symptoms& symptoms) {
  std::string text;
  for (const Diagnosis& each : diagnose(symptoms)) {
    if (each.severity == Severity::ok) continue;
    CHECK_FALSE(each.remedy.empty());
    text += (each.severity == Severity::problem ? "problem " : "warning ") + each.topic + ": " +
            each.text + "\n";
  }
  return text;
}

}  // namespace

TEST_SUITE("client") {
  TEST_CASE("the doctor finds each fault, and nothing else") {
    Symptoms symptoms = of_healthy_cluster();
    ExaminedMachine& machine = symptoms.examination.machines[1];
    std::string wanted;
    SUBCASE("none") {
      machine.clock_off_ms = -999;
    }
    SUBCASE("a vault without a point") {
      symptoms.status.vault = {.role = kVaultWriter, .patience_ms = 5000, .age_ms = 5000};
      wanted = "warning vault: the vault has no point after 5 seconds\n";
    }
    SUBCASE("a vault that is behind") {
      symptoms.status.vault = {.role = kVaultWriter, .point_index = 1, .age_ms = 5000};
      symptoms.status.vault.trouble = "no answer";
      wanted = "problem vault: the vault is 5 seconds behind: no answer\n";
    }
    SUBCASE("a schedule whose directory is gone") {
      symptoms.resting_schedules = {"no such path: /home/ada"};
      wanted = "warning schedules: a schedule makes no snapshots: no such path: /home/ada\n";
    }
    SUBCASE("clocks") {
      machine.clock_off_ms = -1000;
      wanted = "problem clocks: the clock of storage/2 is 1 s behind the leading head\n";
    }
    SUBCASE("ports") {
      symptoms.closed = machine.facts.closed = {"tcp://host-3:7005"};
      wanted = "problem ports: this client and storage/2 cannot connect to tcp://host-3:7005\n";
    }
    SUBCASE("an older node is no closed port") {
      machine = {"storage/2", "", "not understood", true};
      wanted =
          "warning versions: the versions differ; 0.3.0: this client, storage/1 and storage/3; "
          "older than 0.3.0: storage/2\n";
    }
    SUBCASE("two labels of one machine") {
      symptoms.map.nodes[1].endpoint = "tcp://host-1:7105";
      wanted =
          "warning copies: two copies of some blocks are on one machine; see storage/1 and "
          "storage/2\n";
    }
    SUBCASE("two nodes of one machine without a common group") {
      symptoms.map.nodes[2].host = "host-1";
    }
    SUBCASE("heads with other passwords") {
      const char* const name = "ldap-bind-password-file";
      symptoms.settings.settings = {{name, "head"}};
      for (const char* digest : {"1", "2"}) {
        symptoms.settings.heads.push_back(
            {std::string("monitor/") + digest, 0, "", {{name, "***", "file a", digest}}});
      }
      wanted =
          "problem settings: the heads differ in ldap-bind-password-file: monitor/1 against "
          "monitor/2\n";
    }
    SUBCASE("a token") {
      symptoms.status.endings = {{"token", "backup", 1'000'000, "ada"}};
      wanted = "problem expiry: the token \"backup\" of ada has ended\n";
    }
    SUBCASE("the archive") {
      symptoms.status.archive.age_ms = 30'000;
      wanted = "problem archive: the archive of the heads is 30 s old\n";
    }
    CHECK(findings_in(symptoms) == wanted);
  }
}

}  // namespace dfs
