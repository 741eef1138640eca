#include "actors/monitor/health/findings.h"

#include <list>

#include "actors/monitor/health/finding_texts.h"
#include "messages/cluster/finding_words.h"

namespace dfs {

namespace {

// A cause, with the symptoms that it explains.
struct Incident {
  Ailment ailment;
  std::string subject;
  std::vector<std::string> machines = {};
  SymptomList symptoms = {};          // its own first
  std::vector<Incident> causes = {};  // of unreadable files
  std::string disk = "a disk";

  bool is(std::initializer_list<Ailment> some) const {
    return std::ranges::contains(some, ailment);
  }
  bool has(Ailment wanted) const {
    return std::ranges::contains(symptoms, wanted, &Symptom::ailment);
  }
  bool is_on(const std::string& machine) const { return std::ranges::contains(machines, machine); }
  bool stops_machine() const { return is({Ailment::machine_down, Ailment::maintenance}); }
  bool takes_copies() const {
    using enum Ailment;
    return stops_machine() ||
           is({node_down, node_unreachable, disk_hangs, disk_failed, blocks_damaged}) ||
           (ailment == disk_slow && symptoms.front().told_as == ToldAs::reason);
  }
};

const MachineStatus* machine_with(const ClusterStatus& status, const Symptom& symptom) {
  const auto found = std::ranges::find_if(status.machines, [&](const MachineStatus& each) {
    return std::ranges::contains(each.nodes, symptom.node) ||
           std::ranges::contains(each.heads, symptom.head) ||
           std::ranges::contains(each.gateways, symptom.gateway);
  });
  return found == status.machines.end() ? nullptr : &*found;
}

Ailment ailment_behind(const ClusterStatus& status, const Symptom& symptom,
                       const MachineStatus* machine) {
  const bool is_silence =
      symptom.ailment == Ailment::node_down || symptom.ailment == Ailment::head_silent;
  if (!is_silence || machine == nullptr) return symptom.ailment;
  if (std::ranges::find_first_of(machine->nodes, status.maintenance.nodes) != machine->nodes.end())
    return Ailment::maintenance;
  return machine->answers ? symptom.ailment : Ailment::machine_down;
}

// It names a disk only if no other one of the machine has that trouble.
std::string ailing_disk(const MachineStatus& machine, Ailment ailment) {
  const std::string state = ailment == Ailment::disk_hangs  ? "hanging"
                            : ailment == Ailment::disk_slow ? "slow"
                                                            : "failed";
  if (std::ranges::count(machine.disks, state, &MachineDisk::state) != 1) return "a disk";
  return "the disk " + std::ranges::find(machine.disks, state, &MachineDisk::state)->path;
}

std::list<Incident> incidents_of(const ClusterStatus& status, const SymptomList& symptoms) {
  std::list<Incident> all;
  for (const Symptom& symptom : symptoms) {
    const MachineStatus* const machine = machine_with(status, symptom);
    Incident fresh{ailment_behind(status, symptom, machine), ""};
    const FindingScope scope = finding_kind(fresh.ailment).scope;
    if (scope == FindingScope::subject) fresh.subject = symptom.subject;
    if (scope == FindingScope::machine && machine != nullptr) fresh.subject = machine->name;
    if (machine != nullptr) fresh.disk = ailing_disk(*machine, fresh.ailment);
    auto known = std::ranges::find_if(all, [&](const Incident& each) {
      return each.ailment == fresh.ailment && each.subject == fresh.subject;
    });
    if (known == all.end()) known = all.insert(known, std::move(fresh));
    known->symptoms.push_back(symptom);
    if (machine != nullptr && !known->is_on(machine->name))
      known->machines.push_back(machine->name);
  }
  all.sort([](const Incident& a, const Incident& b) {
    return std::tie(a.ailment, a.subject) < std::tie(b.ailment, b.subject);
  });
  return all;
}

// Both are on the same machines.
bool explains_locally(const Incident& cause, const Incident& effect) {
  using enum Ailment;
  if (cause.is({disk_hangs, disk_slow}) && cause.takes_copies())
    return effect.is({machine_down, head_silent, head_behind, gateway_silent, door_closed});
  if (cause.is({disk_slow})) return effect.is({head_silent, head_behind, probe_fails});
  if (cause.stops_machine())
    return effect.is({head_behind, gateway_silent, clock_wrong, node_unreachable, door_closed});
  if (cause.is({disk_failed})) return effect.is({blocks_damaged, head_silent});
  if (cause.is({disk_full})) return effect.is({head_full, disk_filling});
  if (cause.is({head_full})) return effect.is({head_behind, head_silent, disk_filling});
  if (cause.is({certificate_ended, door_closed, gateway_refuses})) {
    const auto is_of_door = [](const Symptom& each) { return !each.gateway.empty(); };
    return effect.is({probe_fails}) && std::ranges::all_of(effect.symptoms, is_of_door);
  }
  return false;
}

bool explains(const Incident& cause, const Incident& effect) {
  using enum Ailment;
  if (cause.is({no_leader, recovering})) return !effect.is({no_leader, keys_unsaved});
  const auto is_shared = [&](const std::string& machine) { return cause.is_on(machine); };
  if (!effect.machines.empty() && std::ranges::all_of(effect.machines, is_shared) &&
      explains_locally(cause, effect))
    return true;
  if (effect.is({job_fails}) && (effect.subject == "vault" || effect.subject == "fetch"))
    return cause.is({vault_behind, vault_in_doubt, vault_fetch_fails});
  if (cause.is({vault_behind})) return effect.is({vault_in_doubt});
  if (cause.is({disk_full, head_full}))
    return effect.is({repair_would_not_fit, archive_old, probe_fails, job_fails});
  if (cause.is({files_lost})) return effect.is({blocks_damaged, copies_missing});
  if (cause.is({files_unreadable, repair_lacks_room})) return effect.is({copies_missing});
  if (!cause.takes_copies() && !cause.is({no_nodes, too_few_machines})) return false;
  return effect.is({copies_missing, writes_refused, archive_old, probe_fails});
}

void join_effects(std::list<Incident>& all) {
  for (Incident& cause : all) {
    std::erase_if(all, [&](const Incident& effect) {
      if (&effect == &cause || !explains(cause, effect)) return false;
      cause.symptoms.insert(cause.symptoms.end(), effect.symptoms.begin(), effect.symptoms.end());
      if (effect.is({Ailment::blocks_damaged}) && !cause.is_on(effect.subject))
        cause.machines.push_back(effect.subject);
      return true;
    });
  }
}

// Each of the failures alone would have left the files within reach.
void join_causes_of_unreadable(std::list<Incident>& all) {
  const auto files = std::ranges::find(all, Ailment::files_unreadable, &Incident::ailment);
  if (files == all.end()) return;
  std::erase_if(all, [&](const Incident& cause) {
    if (!cause.takes_copies()) return false;
    files->causes.push_back(cause);
    files->symptoms.insert(files->symptoms.end(), cause.symptoms.begin(), cause.symptoms.end());
    if (!cause.subject.empty() && !files->is_on(cause.subject))
      files->machines.push_back(cause.subject);
    return true;
  });
}

// The advice behind a semicolon stays in the details.
std::string clause_of(std::string_view pattern, const Incident& incident) {
  const std::string& told = incident.symptoms.front().text;
  std::string text;
  for (const char c : pattern) {
    if (c == '@') {
      text += machines_phrase(incident.machines);
    } else if (c == '#') {
      text += incident.disk;
    } else if (c == '$') {
      text += told.substr(0, std::min(told.find("; "), told.find(". ")));
    } else {
      text += c;
    }
  }
  return text;
}

void word_causes(const Incident& files, HealthFinding& finding) {
  const std::vector<Incident>& causes = files.causes;
  const auto cause_of = [](const Incident& each) {
    return clause_of(finding_kind(each.ailment).cause, each);
  };
  if (std::ranges::all_of(causes, &Incident::stops_machine)) {
    const bool is_one = causes.size() == 1;
    finding.cause =
        as_sentence(machines_phrase(files.machines) + (is_one ? " is down" : " are down"));
    finding.step = is_one ? "Start it." : "Start them.";
  } else if (std::ranges::count(causes, causes[0].ailment, &Incident::ailment) ==
             std::ssize(causes)) {
    Incident all = causes[0];
    all.machines = files.machines;
    if (causes.size() > 1) all.disk = "a disk";
    finding.cause = as_sentence(cause_of(all));
    // The usual steps for a disk offer to replace it, which would lose the files.
    if (all.is({Ailment::node_down, Ailment::node_unreachable}))
      finding.step = as_sentence(finding_kind(all.ailment).step);
  } else if (causes.size() == 2) {
    finding.cause = as_sentence(cause_of(causes[0]) + ", and " + cause_of(causes[1]));
  } else {
    finding.cause = as_sentence("nodes or disks have failed on " + machines_phrase(files.machines));
  }
}

std::string margin_of(const ClusterStatus& status) {
  const uint32_t spare = status.may_fail.machines;
  if (spare == 0) return "but one more failure may stop them";
  return "even if " +
         (spare == 1 ? "one more machine fails" : std::to_string(spare) + " more machines fail");
}

// The usual sentence of a kind may promise more than this cluster gives.
std::string effect_of(const ClusterStatus& status, const Incident& incident) {
  const auto takes_blocks = [](const NodeStatus& node) {
    return node.view.state == NodeState::up && node.heartbeat.accepts_writes;
  };
  if (incident.is({Ailment::disk_full}) && std::ranges::none_of(status.nodes, takes_blocks))
    return "the cluster has no room for new files";
  if (incident.takes_copies() && status.troubled_files.counting)
    return "some files may be out of reach, and the cluster is counting them";
  if (incident.takes_copies() &&
      (incident.has(Ailment::writes_refused) || incident.has(Ailment::probe_fails)))
    return kWritesMayFail;
  const std::string usual = finding_kind(incident.ailment).effect;
  if (usual.ends_with('%')) return usual.substr(0, usual.size() - 1) + margin_of(status);
  return clause_of(usual, incident);
}

HealthFinding finding_for(const ClusterStatus& status, const Incident& incident, int64_t now_ms) {
  const FindingKind& kind = finding_kind(incident.ailment);
  HealthFinding finding{kind.code + (incident.subject.empty() ? "" : "/" + incident.subject),
                        kind.code,
                        kind.severity,
                        now_ms - static_cast<int64_t>(incident.symptoms.front().age_ms),
                        as_sentence(effect_of(status, incident)),
                        as_sentence(clause_of(kind.cause, incident)),
                        as_sentence(clause_of(kind.step, incident)),
                        kind.command,
                        incident.machines};
  if (incident.is({Ailment::no_leader})) finding = no_majority_finding(status.machines, now_ms);
  if (incident.is({Ailment::files_lost})) finding.files = status.troubled_files.lost;
  if (incident.is({Ailment::files_unreadable})) finding.files = status.troubled_files.unreadable;
  if (!incident.causes.empty()) word_causes(incident, finding);
  if (incident.is({Ailment::disk_slow}) &&
      (incident.takes_copies() || incident.has(Ailment::head_silent) ||
       incident.has(Ailment::probe_fails)))
    finding.severity = severity::kProblem;
  // What leaves the health ok is no problem.
  const bool spoils = std::ranges::contains(incident.symptoms, ToldAs::reason, &Symptom::told_as);
  if (!spoils && is_at_least(finding, severity::kProblem)) finding.severity = severity::kWarning;
  for (const Symptom& each : incident.symptoms) {
    if (finding.details.size() < kFindingDetailsMax) finding.details.push_back(each.text);
  }
  return finding;
}

}  // namespace

std::vector<HealthFinding> findings_of(const ClusterStatus& status, const SymptomList& symptoms,
                                       int64_t now_ms) {
  std::list<Incident> incidents = incidents_of(status, symptoms);
  join_effects(incidents);
  join_causes_of_unreadable(incidents);
  std::vector<HealthFinding> findings;
  for (Incident& each : incidents) {
    std::ranges::sort(each.machines);
    findings.push_back(finding_for(status, each, now_ms));
  }
  std::ranges::stable_sort(findings, std::greater(), [](const HealthFinding& each) {
    return rank_of_severity(each.severity);
  });
  if (findings.size() > kFindingsMax) findings.resize(kFindingsMax);
  return findings;
}

}  // namespace dfs
