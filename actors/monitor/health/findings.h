// Joins symptoms by their cause, and puts each cause into words. Pure.
#pragma once

#include "actors/monitor/cluster/symptom.h"
#include "messages/cluster.h"

namespace dfs {

inline constexpr size_t kFindingsMax = 64;  // the least severe ones give way
inline constexpr size_t kFindingDetailsMax = 16;

// The most severe first. `status` has its machines and its troubled files.
std::vector<HealthFinding> findings_of(const ClusterStatus& status, const SymptomList& symptoms,
                                       int64_t now_ms);

}  // namespace dfs
