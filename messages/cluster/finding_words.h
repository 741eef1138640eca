// What heads and clients both need to make and to weigh findings.
#pragma once

#include <string_view>

#include "messages/findings.h"

namespace dfs {

// It grows with the severity. One that this version does not know counts as a problem.
int rank_of_severity(std::string_view name);
inline bool is_at_least(const HealthFinding& finding, std::string_view name) {
  return rank_of_severity(finding.severity) >= rank_of_severity(name);
}

// The effect of a failed machine or disk, if it is worse than the usual one.
inline constexpr const char* kWritesMayFail =
    "Some writes may fail, and the cluster survives fewer failures.";

// "the machine a", "the machines a and b", or "the machines a, b, c and 4 more".
std::string machines_phrase(const std::vector<std::string>& names);
// With a capital letter and a full stop.
std::string as_sentence(std::string clause);

HealthFinding no_majority_finding(const std::vector<MachineStatus>& machines, int64_t since_ms);

}  // namespace dfs
