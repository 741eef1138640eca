#include "actors/accounts/machine/health_machine.h"

#include "messages/cluster/finding_words.h"

namespace dfs::lock {

namespace {

constexpr const char* kToldHealthKey = "health";
constexpr const char* kFindingsKey = "health-findings";

}  // namespace

KeptFinding KeptFinding::of(const HealthFinding& finding) {
  return {finding.id,       0,
          finding.severity, finding.machines,
          finding.files,    finding.effect == kWritesMayFail};
}

bool KeptFinding::covers(const HealthFinding& finding) const {
  return finding.id == id && rank_of_severity(finding.severity) <= rank_of_severity(severity) &&
         std::ranges::includes(machines, finding.machines) && finding.files <= files &&
         (stops_writes || finding.effect != kWritesMayFail);
}

Result<HealthRow> told_health(Rows& rows) {
  DFS_VALUE(const auto row, rows.get<HealthRow>(kToldHealthKey));
  return row.value_or(HealthRow());
}

Result<FindingsRow> kept_findings(Rows& rows) {
  DFS_VALUE(const auto row, rows.get<FindingsRow>(kFindingsKey));
  return row.value_or(FindingsRow());
}

Result<HealthKept> keep_health(PendingRows& rows, const KeepHealth& command) {
  rows.put(kToldHealthKey, HealthRow{command.health, command.findings});
  return HealthKept();
}

Result<HealthKept> keep_findings(PendingRows& rows, const KeepFindings& command) {
  DFS_VALUE(FindingsRow row, kept_findings(rows));
  row.lasting = command.lasting;
  rows.put(kFindingsKey, std::move(row));
  return HealthKept();
}

Result<FindingMuted> keep_mute(PendingRows& rows, const KeepMute& command) {
  KeptFinding mute = command.finding;
  DFS_VALUE(FindingsRow row, kept_findings(rows));
  std::erase_if(row.muted, [&](const KeptFinding& each) { return each.time_ms <= rows.time_ms(); });
  const bool was_muted =
      std::erase_if(row.muted, [&](const KeptFinding& each) { return each.id == mute.id; }) > 0;
  if (mute.severity.empty() && (command.for_ms != 0 || !was_muted)) {
    return Error{Code::not_found, "there is no such finding; dfsctl health shows the id of each"};
  }
  if (command.for_ms != 0) {
    if (row.muted.size() == kMutesMax)
      return Error{Code::too_large, "64 findings are muted already; unmute one first"};
    mute.time_ms = rows.time_ms() + static_cast<int64_t>(command.for_ms);
    row.muted.push_back(mute);
  }
  rows.put(kFindingsKey, std::move(row));
  return FindingMuted{mute.time_ms};
}

}  // namespace dfs::lock
