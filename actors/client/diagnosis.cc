#include "actors/client/diagnosis.h"

#include <algorithm>
#include <cstdlib>
#include <map>
#include <set>

#include "actors/client/ask.h"
#include "actors/client/cluster_settings.h"
#include "actors/client/snapshot_lists.h"
#include "messages/clocks.h"
#include "messages/cluster/finding_words.h"
#include "messages/cluster/machine_names.h"

namespace dfs {

namespace {

using Diagnoses = std::vector<Diagnosis>;

constexpr uint64_t kArchiveLateMs = 30'000;
constexpr int64_t kMsPerHour = 3'600'000;

std::string with_and(const std::vector<std::string>& words) {
  std::string text;
  for (size_t i = 0; i < words.size(); ++i) {
    text += (i == 0 ? "" : i + 1 == words.size() ? " and " : ", ") + words[i];
  }
  return text;
}

std::string address_in(const std::string& endpoint) {
  return endpoint.substr(0, endpoint.rfind(':'));
}

Diagnosis warning(std::string text, std::string remedy) {
  return {"", Severity::warning, std::move(text), std::move(remedy)};
}

Diagnosis problem(std::string text, std::string remedy) {
  return {"", Severity::problem, std::move(text), std::move(remedy)};
}

// The topics `keys` and `expiry` tell of the findings that this leaves out.
Diagnoses diagnose_findings(const ClusterStatus& status) {
  Diagnoses found;
  for (const HealthFinding& each : status.findings) {
    if (each.code == "keys-unsaved" || each.code == "token-ends" || each.code == "certificate-ends")
      continue;
    found.push_back(
        {"", is_at_least(each, severity::kProblem) ? Severity::problem : Severity::warning,
         each.effect + " " + each.cause,
         each.step + (each.command.empty() ? "" : " See: " + each.command), each.id, each.details});
  }
  if (status.health != "ok" &&
      !std::ranges::contains(found, Severity::problem, &Diagnosis::severity)) {
    found.push_back(problem("the cluster is " + status.health + ": " + status.reason,
                            "see dfsctl cluster status and dfsctl tasks"));
  }
  if (!status.findings.empty()) return found;
  // Older heads make no findings.
  for (const std::string& text : status.warnings)
    found.push_back(warning(text, "see operate/monitoring.md"));
  return found;
}

Diagnoses diagnose_health(const Symptoms& symptoms) {
  const ClusterStatus& status = symptoms.status;
  Diagnoses found = diagnose_findings(status);
  const size_t heads = symptoms.map.heads.size();
  if (heads < 3) {
    found.push_back(
        warning(heads == 1 ? "the cluster stops when its only head fails"
                           : "the cluster stops when one of its two heads fails",
                "add machines that may be heads, until there are three: dfsctl cluster invite"));
  }
  if (!status.secure) {
    found.push_back(
        warning("the cluster has no keys, so it trusts every client", "see operate/security.md"));
  }
  if (heads > 1 && symptoms.brokers.size() == 1) {
    found.push_back(warning("this client knows only one of the heads",
                            "set find-heads = true, or name all heads in the setting broker"));
  }
  return found;
}

Diagnoses diagnose_ports(const Symptoms& symptoms) {
  Diagnoses found;
  std::map<std::string, std::vector<std::string>> shut_out;  // who, by endpoint
  std::map<std::string, bool> answers;                       // whether any daemon does, by address
  for (const std::string& endpoint : symptoms.closed)
    shut_out[endpoint].emplace_back(symptoms.asker);
  for (const ExaminedMachine& machine : symptoms.examination.machines) {
    for (const std::string& endpoint : machine.facts.closed)
      shut_out[endpoint].push_back(machine.name);
    answers[address_in(machine.endpoint)] |= machine.failure.empty() || machine.too_old;
    if (machine.failure.empty() || machine.too_old) continue;
    found.push_back(
        problem(machine.name + " at " + machine.endpoint + " does not answer the leading head",
                "start it, open its ports in the firewall, or correct its setting advertise"));
  }
  for (const auto& [endpoint, names] : shut_out) {
    const auto known = answers.find(address_in(endpoint));
    if (known != answers.end() && !known->second) continue;  // the whole machine is reported
    found.push_back(problem(with_and(names) + " cannot connect to " + endpoint,
                            "if the daemon there runs, open this TCP port in the firewall, or "
                            "correct its setting advertise"));
  }
  return found;
}

Diagnoses diagnose_clocks(const Symptoms& symptoms) {
  Diagnoses found;
  const auto compare = [&](const std::string& name, int64_t off_ms) {
    if (std::abs(off_ms) < kClockOffWarnMs) return;
    found.push_back(problem("the clock of " + name + " is " +
                                std::to_string((std::abs(off_ms) + 500) / 1000) +
                                (off_ms > 0 ? " s ahead of" : " s behind") + " the leading head",
                            "run on each machine: timedatectl set-ntp true"));
  };
  for (const ExaminedMachine& machine : symptoms.examination.machines)
    compare(machine.name, machine.clock_off_ms);
  compare(symptoms.asker, symptoms.clock_off_ms);
  return found;
}

Diagnoses diagnose_versions(const Symptoms& symptoms) {
  std::map<std::string, std::vector<std::string>> names = {{symptoms.version, {symptoms.asker}}};
  for (const ExaminedMachine& machine : symptoms.examination.machines) {
    if (machine.too_old) names["older than 0.3.0"].push_back(machine.name);
    if (machine.failure.empty()) names[machine.facts.version].push_back(machine.name);
  }
  if (names.size() == 1) return {};
  std::string text = "the versions differ";
  for (const auto& [version, each] : names) text += "; " + version + ": " + with_and(each);
  return {warning(text, "finish the upgrade, one machine after the other")};
}

// Two labels may hide one machine, so the address counts too.
bool share_machine(const NodeView& a, const NodeView& b) {
  return a.host == b.host || address_in(a.endpoint) == address_in(b.endpoint);
}

Diagnoses diagnose_copies(const Symptoms& symptoms) {
  Diagnoses found;
  for (const PoolView& pool : symptoms.map.pools) {
    if (pool.replicas > 1 || pool.retired) continue;
    found.push_back(
        warning("the pool " + pool.name + " keeps one copy, so a failed disk loses data",
                symptoms.map.nodes.size() < 2 ? "add a second machine: dfsctl cluster invite"
                                              : "raise its copies with: dfsctl pool set"));
  }
  std::map<NodeId, const NodeView*> nodes;
  for (const NodeView& node : symptoms.map.nodes) nodes[node.node] = &node;
  std::set<NodeId> crowded;
  std::map<GroupId, std::vector<NodeId>> bands;
  for (const GroupView& group : symptoms.map.groups) {
    for (const NodeId member : group.members) bands[group.band()].push_back(member);
  }
  for (const auto& [first, members] : bands) {
    for (const NodeId a : members) {
      for (const NodeId b : members) {
        if (a != b && nodes.contains(a) && nodes.contains(b) && share_machine(*nodes[a], *nodes[b]))
          crowded.insert(a);
      }
    }
  }
  if (crowded.empty()) return found;
  std::vector<std::string> names;
  names.reserve(crowded.size());
  for (const NodeId node : crowded) names.push_back("storage/" + std::to_string(node));
  found.push_back(warning("two copies of some blocks are on one machine; see " + with_and(names),
                          "add a machine, and give all nodes of a machine the same setting host"));
  return found;
}

Diagnoses diagnose_expiry(const Symptoms& symptoms) {
  Diagnoses found;
  for (const Ending& ending : symptoms.status.endings) {
    const bool is_certificate = ending.kind == "certificate";
    const std::string what = "the " + ending.kind + " \"" + ending.name + "\"" +
                             (ending.user.empty() ? "" : " of " + ending.user);
    std::string remedy = is_certificate ? "replace its two files, or store it with: dfsctl tls set"
                                        : "make a new one with: dfsctl token create";
    const int64_t left_ms = ending.ends_ms - symptoms.status.heads.time_ms;
    found.push_back(left_ms <= 0 ? problem(what + " has ended", std::move(remedy))
                                 : warning(what + " ends within " +
                                               std::to_string(left_ms / kMsPerHour + 1) + " h",
                                           std::move(remedy)));
  }
  return found;
}

Diagnoses diagnose_vault(const Symptoms& symptoms) {
  const VaultStatus& vault = symptoms.status.vault;
  if (!vault.doubt.empty()) return {problem(vault.doubt, "see dfsctl vault status")};
  if (vault.unreadable_objects > 0)
    return {problem("the vault lacks content that no node gives", "dfsctl fsck names the files")};
  if (vault.role != kVaultWriter)
    return {warning("this cluster writes no vault", "see dfsctl vault status")};
  const std::string age = span_text(static_cast<int64_t>(vault.age_ms));
  const std::string lag = vault.point_index == 0 ? "the vault has no point after " + age
                          : vault.age_ms == 0    ? "the vault is up to date"
                                                 : "the vault is " + age + " behind";
  const std::string text = lag + (vault.trouble.empty() ? "" : ": " + vault.trouble);
  if (vault.age_ms > vault.patience_ms) {
    return {problem(text, "mend the bucket or the line; dfsctl vault status shows the backlog")};
  }
  if (vault.point_index == 0 || !vault.trouble.empty()) {
    return {warning(text, "dfsctl vault status --wait waits for the next point")};
  }
  return {{"", Severity::ok, text}};
}

Diagnoses diagnose_schedules(const Symptoms& symptoms) {
  Diagnoses found;
  for (const std::string& why : symptoms.resting_schedules) {
    found.push_back(warning("a schedule makes no snapshots: " + why,
                            "set it for the new path, or remove it; see dfsctl snapshot schedule"));
  }
  return found;
}

Diagnoses diagnose_archive(const Symptoms& symptoms) {
  const ArchiveStatus& archive = symptoms.status.archive;
  if (!archive.kept) {
    return {warning("the storage nodes keep no archive of the heads",
                    "set archive = true on all heads")};
  }
  if (archive.age_ms >= kArchiveLateMs) {
    return {
        problem("the archive of the heads is " + std::to_string(archive.age_ms / 1000) + " s old",
                "start the storage nodes, and see that they have free space")};
  }
  if (archive.nodes.size() >= archive.copies_wanted) return {};
  return {warning("the archive of the heads has " + std::to_string(archive.nodes.size()) + " of " +
                      std::to_string(archive.copies_wanted) + " copies",
                  "wait a minute; if it stays so, start the storage nodes that are down")};
}

Diagnoses diagnose_disks(const Symptoms& symptoms) {
  Diagnoses found;
  for (const ExaminedMachine& machine : symptoms.examination.machines) {
    for (const std::string& why : machine.facts.unsynced) {
      found.push_back(
          problem("a power failure can lose data of " + machine.name + ": " + why,
                  "move the directory to a real disk, and mount that with write barriers"));
    }
  }
  return found;
}

Diagnoses diagnose_keys(const Symptoms& symptoms) {
  if (!symptoms.status.unsaved_keys) return {};
  return {warning("the keys are not saved, and a restore of the heads needs them",
                  "run dfsctl cluster save-keys FILE, and keep the file outside of the cluster")};
}

// One finding for all settings that split the heads in the same way.
Diagnoses diagnose_differing_heads(const SettingList& list) {
  std::map<std::pair<bool, AgreeingDaemons>, std::vector<std::string>> names;
  for (const OwnSetting& own : list.heads.empty() ? std::vector<OwnSetting>() : list.heads[0].own) {
    const auto view = std::ranges::find(list.settings, own.name, &SettingView::name);
    const bool is_storable = view != list.settings.end();
    if (is_storable && view->stored) continue;
    const AgreeingDaemons groups = agreeing_in(list.heads, own.name);
    if (groups.size() > 1) names[{is_storable, groups}].push_back(own.name);
  }
  Diagnoses found;
  for (const auto& [split, each] : names) {
    std::string text = "the heads differ in " + with_and(each) + ": " + with_and(split.second[0]);
    for (size_t i = 1; i < split.second.size(); ++i)
      text += " against " + with_and(split.second[i]);
    const std::string remedy = split.first
                                   ? "store one value for all heads with: dfsctl settings set"
                                   : "give all heads the same value, and restart them";
    // Then it depends on the leader whether people can log in.
    const bool locks_out = std::ranges::any_of(each, [](const std::string& name) {
      return name.starts_with("ldap-") || name.starts_with("oidc-");
    });
    found.push_back(locks_out ? problem(text, remedy) : warning(text, remedy));
  }
  return found;
}

Diagnoses diagnose_settings(const Symptoms& symptoms) {
  const SettingList& list = symptoms.settings;
  Diagnoses found = diagnose_differing_heads(list);
  for (const auto* daemons : {&list.heads, &list.gateways}) {
    for (const DaemonSettings& daemon : *daemons) {
      if (daemon.trouble.empty()) continue;
      found.push_back(
          problem(daemon.daemon + " cannot apply all stored settings: " + daemon.trouble,
                  "mend that machine, or change the settings with: dfsctl settings set"));
    }
  }
  for (const SettingState& state : setting_states(list)) {
    const auto view = std::ranges::find(list.settings, state.name, &SettingView::name);
    std::vector<std::string> overridden;
    for (const LocalSetting& local : state.local) {
      if (view->stored && !view->named && local.value != state.value)
        overridden.push_back(local.daemon);
    }
    if (overridden.empty()) continue;
    found.push_back(
        warning("the stored " + state.name + " overrides another value of " + with_and(overridden),
                "remove the setting there, or run: dfsctl settings unset " + state.name));
  }
  return found;
}

struct DiagnosedTopic {
  const char* name;
  Diagnoses (*diagnose)(const Symptoms&);
  const char* good;
};

constexpr DiagnosedTopic kDiagnosedTopics[] = {
    {"health", diagnose_health, "the cluster is healthy"},
    {"ports", diagnose_ports, "each machine reaches the ports of all others"},
    {"clocks", diagnose_clocks, "the clocks agree within 1 s"},
    {"versions", diagnose_versions, "all programs have one version"},
    {"settings", diagnose_settings, "the heads agree on their settings"},
    {"copies", diagnose_copies, "the copies of each block are on different machines"},
    {"expiry", diagnose_expiry, "no token, key or certificate ends within 7 days"},
    {"archive", diagnose_archive, "the storage nodes have a fresh archive of the heads"},
    {"vault", diagnose_vault, ""},
    {"schedules", diagnose_schedules, ""},
    {"keys", diagnose_keys, "no keys wait to be saved"},
    {"disks", diagnose_disks, "all data directories are on file systems that sync"}};

}  // namespace

Task<Result<Symptoms>> gather_symptoms(Client& client) {
  Symptoms symptoms;
  DFS_AWAIT_VALUE(symptoms.examination, ask_monitor(client, ExamineCluster{}));
  DFS_AWAIT_VALUE(symptoms.map, client.map());
  Result<SettingList> settings = DFS_AWAIT(list_settings(client));
  if (settings) symptoms.settings = std::move(*settings);
  if (!settings && is_retryable(settings.code())) co_return settings.error();
  DFS_AWAIT_VALUE(const std::vector<SnapshotSchedule> schedules, all_snapshot_schedules(client));
  for (const SnapshotSchedule& each : schedules) {
    if (!each.trouble.empty()) symptoms.resting_schedules.push_back(each.trouble);
  }
  const int64_t before_ms = client.bus().wall_ms();
  DFS_AWAIT_VALUE(symptoms.status, client.status());
  const int64_t heads_ms = symptoms.status.heads.time_ms;
  if (heads_ms != 0) {
    symptoms.clock_off_ms = before_ms > heads_ms
                                ? before_ms - heads_ms
                                : std::min<int64_t>(client.bus().wall_ms() - heads_ms, 0);
  }
  co_return symptoms;
}

std::vector<Diagnosis> diagnose(const Symptoms& symptoms) {
  Diagnoses all;
  for (const DiagnosedTopic& topic : kDiagnosedTopics) {
    // Heads of an earlier version do not tell their settings.
    if (topic.diagnose == diagnose_settings && symptoms.settings.heads.empty()) continue;
    const VaultStatus& vault = symptoms.status.vault;
    if (topic.diagnose == diagnose_vault && vault.role.empty() && vault.doubt.empty()) continue;
    Diagnoses found = topic.diagnose(symptoms);
    if (found.empty() && *topic.good != '\0') found.push_back({"", Severity::ok, topic.good});
    for (Diagnosis& each : found) {
      each.topic = topic.name;
      // The findings name their machines themselves.
      if (topic.diagnose != diagnose_health)
        each.text = with_its_machines(each.text, symptoms.status.machines);
      all.push_back(std::move(each));
    }
  }
  return all;
}

}  // namespace dfs
