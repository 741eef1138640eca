// What the log keeps about the health: what the webhook got last, and the times of findings.
#pragma once

#include "actors/replica/rows.h"
#include "messages/cluster/health.h"
#include "messages/findings.h"

namespace dfs::lock {

inline constexpr size_t kMutesMax = 64;

struct KeptFinding {
  std::string id;
  int64_t time_ms = 0;
  std::string severity = {};
  std::vector<std::string> machines = {};
  uint64_t files = 0;
  bool stops_writes = false;
  bool operator==(const KeptFinding&) const = default;
  DFS_FIELDS(id, time_ms, severity, machines, files, stops_writes)

  static KeptFinding of(const HealthFinding& finding);
  // Whether it is this finding, and has neither got worse nor reached another machine.
  bool covers(const HealthFinding& finding) const;
};

struct HealthRow {
  static constexpr bool kVersioned = false;
  std::string health = "ok";
  std::vector<KeptFinding> findings = {};
  DFS_FIELDS(health, findings)
};

struct FindingsRow {
  static constexpr bool kVersioned = false;
  std::vector<KeptFinding> lasting = {};  // with their beginnings
  std::vector<KeptFinding> muted = {};    // with the ends of that
  DFS_FIELDS(lasting, muted)
};

struct KeepHealth {
  std::string health;
  std::vector<KeptFinding> findings = {};  // empty below feature level 12
  DFS_MESSAGE(KeepHealth, health, findings)
};

// These findings have lasted for a while.
struct KeepFindings {
  std::vector<KeptFinding> lasting = {};
  DFS_NUMBERED_MESSAGE(KeepFindings, 542, lasting)
};

// A MuteFinding, with the finding as it is now. Without a severity, the leader has none of that id.
struct KeepMute {
  KeptFinding finding = {};
  uint64_t for_ms = 0;
  DFS_NUMBERED_MESSAGE(KeepMute, 543, finding, for_ms)
};

Result<HealthKept> keep_health(PendingRows& rows, const KeepHealth& command);
Result<HealthKept> keep_findings(PendingRows& rows, const KeepFindings& command);
Result<FindingMuted> keep_mute(PendingRows& rows, const KeepMute& command);

Result<HealthRow> told_health(Rows& rows);
Result<FindingsRow> kept_findings(Rows& rows);

}  // namespace dfs::lock
