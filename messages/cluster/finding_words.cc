#include "messages/cluster/finding_words.h"

namespace dfs {

int rank_of_severity(std::string_view name) {
  if (name == severity::kNotice) return 0;
  if (name == severity::kWarning) return 1;
  return name == severity::kCritical ? 3 : 2;
}

std::string machines_phrase(const std::vector<std::string>& names) {
  constexpr size_t kNamed = 4;
  if (names.empty()) return "a machine";
  std::string text = (names.size() == 1 ? "the machine " : "the machines ") + names.front();
  for (size_t i = 1; i < names.size(); ++i) {
    const size_t left = names.size() - i;
    if (left > 1 && i + 1 == kNamed) return text + " and " + std::to_string(left) + " more";
    text += (left == 1 ? " and " : ", ") + names[i];
  }
  return text;
}

std::string as_sentence(std::string clause) {
  if (clause[0] >= 'a' && clause[0] <= 'z') clause[0] = static_cast<char>(clause[0] - 'a' + 'A');
  return clause.ends_with('.') ? clause : clause + ".";
}

HealthFinding no_majority_finding(const std::vector<MachineStatus>& machines, int64_t since_ms) {
  HealthFinding finding{"no-leader", "no-leader", severity::kCritical, since_ms,
                        "Nobody can open or change files."};
  finding.command = "dfsctl head list";
  size_t heads = 0;
  size_t answering = 0;
  for (const MachineStatus& machine : machines) {
    heads += machine.heads.size();
    if (machine.answers) answering += machine.heads.size();
    if (!machine.answers && !machine.heads.empty()) finding.machines.push_back(machine.name);
  }
  const size_t majority = heads / 2 + 1;
  if (answering >= majority || finding.machines.empty()) {
    finding.cause = "Too few heads are in contact with each other to choose a leader.";
    finding.step =
        "Check that each head runs, that its disk works, and that it reaches the others.";
    return finding;
  }
  const bool is_one = finding.machines.size() == 1;
  finding.cause = as_sentence(machines_phrase(finding.machines) + (is_one ? " does" : " do") +
                              " not answer, so the heads have no majority");
  finding.step = is_one ? "Start it, or mend the network." : "Start them, or mend the network.";
  return finding;
}

}  // namespace dfs
