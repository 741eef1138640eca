#include "actors/monitor/health/finding_book.h"

#include "actors/accounts/machine/health_machine.h"
#include "messages/cluster/finding_words.h"
#include "messages/feature_levels.h"

namespace dfs {

// A new leader needs some time to find again what the former one knew.
bool FindingBook::is_settled() const {
  return reign_ == head_.service.reigns && led_ > head_.settings.patience() + kLasting;
}

Result<void> FindingBook::add_times(std::vector<HealthFinding>& findings) const {
  if (findings.empty()) return {};
  Rows rows(rows_);
  DFS_VALUE(const lock::FindingsRow row, lock::kept_findings(rows));
  for (HealthFinding& finding : findings) {
    const auto seen = since_ms_.find(finding.id);
    const auto kept = std::ranges::find(row.lasting, finding.id, &lock::KeptFinding::id);
    if (seen != since_ms_.end() && reign_ == head_.service.reigns) {
      finding.since_ms = seen->second;
    } else if (kept != row.lasting.end() && !is_settled()) {
      finding.since_ms = kept->time_ms;
    }
    for (const lock::KeptFinding& mute : row.muted) {
      if (mute.covers(finding) && mute.time_ms > head_.replica.time_ms())
        finding.muted_until_ms = mute.time_ms;
    }
  }
  return {};
}

void FindingBook::note(const std::vector<HealthFinding>& findings, Duration step) {
  if (std::exchange(reign_, head_.service.reigns) != head_.service.reigns) led_ = {};
  led_ += step;
  since_ms_.clear();
  lock::KeepFindings command;
  for (const HealthFinding& each : findings) {
    since_ms_[each.id] = each.since_ms;
    const std::chrono::milliseconds age(head_.replica.time_ms() - each.since_ms);
    if (age >= kLasting && is_at_least(each, severity::kWarning))
      command.lasting.push_back({each.id, each.since_ms});
  }
  if (!is_settled() || head_.replica.level() < kFencingLevel || head_.bus.now() < stores_again_)
    return;
  Rows rows(rows_);
  const Result<lock::FindingsRow> row = lock::kept_findings(rows);
  if (!row || row->lasting == command.lasting) return;
  stores_again_ = head_.bus.now() + kLasting / 6;
  head_.service.propose(command, [](const Result<Outcome>&) {});
}

void FindingBook::on(const Envelope& envelope, const MuteFinding& request) {
  if (head_.replica.level() < kFencingLevel) {
    return head_.service.refuse(
        envelope, {Code::unsupported, "muting needs newer heads; upgrade all heads first"});
  }
  const Result<ClusterStatus> status = status_();
  if (!status) return head_.service.refuse(envelope, status.error());
  lock::KeepMute command{{request.id}, request.for_ms};
  const auto found = std::ranges::find(status->findings, request.id, &HealthFinding::id);
  if (found != status->findings.end()) command.finding = lock::KeptFinding::of(*found);
  head_.service.change_with(envelope, lock::KeepMute::kType, encode(command));
}

}  // namespace dfs
