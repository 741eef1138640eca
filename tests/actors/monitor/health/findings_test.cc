// Symptoms become one finding for each cause.
#include "actors/monitor/health/findings.h"

#include <doctest/doctest.h>

#include "messages/cluster/finding_words.h"

namespace dfs {
namespace {

// Head N runs beside node N + 1.
struct FourMachines {
  FourMachines() {
    status.machines = {{"a", "", true, {1}},
                       {"b", "", true, {2}, {1}},
                       {"c", "", true, {3}, {2}},
                       {"d", "", true, {4}, {3}}};
  }
  void stop(NodeId node) {
    status.machines[node - 1].answers = false;
    symptoms.push_back(
        {.ailment = Ailment::head_silent, .text = "silent", .head = node - 1, .age_ms = 400});
    symptoms.push_back({.ailment = Ailment::node_down, .text = "down", .node = node});
    symptoms.push_back({Ailment::copies_missing, "few copies"});
  }
  std::string ids() {
    findings = findings_of(status, symptoms, 1000);
    std::string text;
    for (const HealthFinding& each : findings) text += each.id + " ";
    return text;
  }

  ClusterStatus status;
  SymptomList symptoms;
  std::vector<HealthFinding> findings;
};

}  // namespace

TEST_SUITE("monitor") {
  TEST_CASE_FIXTURE(FourMachines, "findings: the effects of one machine are one finding") {
    CHECK(ids() == "");
    stop(2);
    REQUIRE(ids() == "machine-down/b ");
    CHECK(findings[0].cause == "The machine b is down.");
    CHECK(findings[0].since_ms == 600);
    CHECK(findings[0].details.size() == 3);
    status.maintenance.nodes = {2};
    stop(4);
    CHECK(ids() == "machine-down/d maintenance/b ");
    status.troubled_files.counting = true;
    ids();
    CHECK(findings[0].effect.starts_with("Some files may be out of reach"));
  }

  TEST_CASE_FIXTURE(FourMachines, "findings: unreadable files come first, with their causes") {
    symptoms.push_back({Ailment::keys_unsaved, "the keys are not saved", ToldAs::finding_only});
    stop(4);
    stop(2);
    status.troubled_files.unreadable = 23;
    symptoms.push_back({Ailment::files_unreadable, "23 files cannot be read"});
    REQUIRE(ids() == "files-unreadable keys-unsaved ");
    CHECK(findings[0].text() ==
          "23 files cannot be read. The machines b and d are down. Start them.");
    CHECK(findings[0].severity == "critical");
    CHECK(findings[0].files == 23);
  }

  TEST_CASE_FIXTURE(FourMachines,
                    "findings: a hanging disk explains only the head of its machine") {
    symptoms.push_back({.ailment = Ailment::head_silent, .text = "stuck", .head = 1});
    symptoms.push_back({.ailment = Ailment::head_silent, .text = "silent", .head = 2});
    symptoms.push_back({.ailment = Ailment::disk_hangs, .text = "hangs", .node = 2});
    CHECK(ids() == "head-silent/c disk-hangs/b ");
    CHECK(findings[1].effect == "Users can go on working, but one more failure may stop them.");
    status.machines[1].disks = {{2, "/one", "ok"}, {2, "/two", "hanging"}};
    status.may_fail.machines = 1;
    symptoms.push_back({Ailment::disk_slow, "slow", ToldAs::finding_only, 3});
    REQUIRE(ids() == "disk-hangs/b disk-slow/c ");
    CHECK(findings[0].effect == "Users can go on working, even if one more machine fails.");
    CHECK(findings[0].cause == "The disk /two of the machine b hangs.");
    CHECK(findings[1].severity == "problem");
  }

  TEST_CASE_FIXTURE(FourMachines, "findings: a loss and a firewall each have their own step") {
    symptoms = {{Ailment::files_lost, "1 file is lost"}, {Ailment::files_unreadable, "2 files"}};
    for (const NodeId node : {2, 3}) {
      symptoms.push_back({Ailment::blocks_damaged, "damage", ToldAs::reason, node});
      symptoms.push_back({Ailment::node_unreachable, "closed", ToldAs::reason, node});
    }
    REQUIRE(ids() == "files-lost files-unreadable ");
    CHECK(findings[0].machines == std::vector<std::string>{"b", "c"});
    CHECK(findings[1].cause ==
          "Others cannot connect to the storage node on the machines b and c.");
    CHECK(findings[1].step.starts_with("Open its port"));
  }

  TEST_CASE_FIXTURE(FourMachines, "findings: the lists have limits, and keep the most severe") {
    for (size_t i = 0; i < kFindingsMax; ++i) {
      symptoms.push_back(
          {.ailment = Ailment::job_fails, .text = "fails", .subject = std::to_string(i)});
      symptoms.push_back({Ailment::vault_in_doubt, "it has @ and $; advice"});
    }
    CHECK(ids().starts_with("vault-in-doubt job-fails/0 "));
    CHECK(findings.size() == kFindingsMax);
    CHECK(findings[0].details.size() == kFindingDetailsMax);
    CHECK(findings[0].cause == "It has @ and $.");
    CHECK(machines_phrase({"a", "b", "c", "d", "e"}) == "the machines a, b, c and 2 more");
  }

  TEST_CASE_FIXTURE(FourMachines, "findings: without a majority, they say whom to start") {
    stop(2);
    stop(3);
    symptoms.push_back({Ailment::no_leader, "no head leads"});
    REQUIRE(ids() == "no-leader ");
    CHECK(findings[0].machines == std::vector<std::string>{"b", "c"});
    CHECK(findings[0].step.starts_with("Start them"));
  }
}

}  // namespace dfs
