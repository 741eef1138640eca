// The code, the severity and the sentences of each ailment.
#pragma once

#include <span>

#include "actors/monitor/cluster/symptom.h"

namespace dfs {

// Which symptoms of one ailment make one finding.
enum class FindingScope : uint8_t { cluster, machine, subject };

// In the sentences, @ stands for the machines, # for the disk, and $ for the text of the first
// symptom. A % at the end of an effect stands for how many more machines may fail.
struct FindingKind {
  const char* code;
  const char* severity;
  FindingScope scope;
  const char* effect;
  const char* cause;
  const char* step;
  const char* command = "";
};

std::span<const FindingKind> finding_kinds();  // in the order of Ailment
inline const FindingKind& finding_kind(Ailment ailment) {
  return finding_kinds()[static_cast<size_t>(ailment)];
}

}  // namespace dfs
