#include "actors/monitor/health/log_probe.h"

#include "actors/monitor/rows/probe_entry.h"
#include "messages/feature_levels.h"

namespace dfs {

void LogProbe::tick(Duration step) {
  if (std::exchange(reign_, head_.service.reigns) != head_.service.reigns) {
    scope_.clear();
    failure_.clear();
    waited_ = {};
  }
  const Duration period = head_.settings.probe_log_after;
  if (period == Duration::zero() || !head_.works() || head_.cluster.level() < kFencingLevel) return;
  const bool has_grown =
      std::exchange(applied_, head_.replica.applied()) != head_.replica.applied();
  waited_ = has_grown && failure_.empty() ? Duration::zero() : waited_ + step;
  if (scope_.size() != 0) {
    if (waited_ >= kPatience) failure_ = "the heads have not stored an entry within 30 s";
  } else if (waited_ >= (failure_.empty() ? period : kPatience)) {
    waited_ = {};
    scope_.spawn(probe());
  }
}

Task<void> LogProbe::probe() {
  const Result<void> outcome = DFS_AWAIT(write_and_read());
  // Full heads have their own symptom. A hand-over or a cut of the log is no fault.
  const bool is_excused = outcome.code() == Code::no_space || outcome.code() == Code::expired ||
                          is_retryable(outcome.code());
  failure_ = outcome || is_excused ? "" : outcome.error().text;
}

Task<Result<void>> LogProbe::write_and_read() {
  Completion<Result<Outcome>> writing;
  head_.service.propose(ProbeLog(), writing.fire());
  const Result<Outcome> written = co_await writing;
  if (!written) co_return written.error();
  DFS_AWAIT(sleep(head_.bus, Duration::zero()));  // off the stack of the replica
  Completion<Result<LogEntries>> reading;
  head_.replica.read_log(head_.replica.applied(), 1, reading.fire());
  const Result<LogEntries> read = co_await reading;
  if (!read) co_return read.error();
  co_return Result<void>();
}

SymptomList LogProbe::symptoms() const {
  if (failure_.empty()) return {};
  return {{.ailment = Ailment::probe_fails,
           .text = "the log of the heads fails its probe: " + failure_,
           .head = head_.replica.status().from}};
}

}  // namespace dfs
