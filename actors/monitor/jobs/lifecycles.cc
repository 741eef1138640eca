#include "actors/monitor/jobs/lifecycles.h"

#include "actors/monitor/jobs/proposal.h"

namespace dfs {

namespace {
constexpr int kPassesPerDay = 24;
constexpr Duration kFirstPass = std::chrono::minutes(1);  // leaders may change more often than that
}  // namespace

Duration rule_period(const Leadership& head) {
  return head.settings.lifecycle_day / kPassesPerDay;
}

LifecycleClock lifecycle_clock(const Leadership& head) {
  const Duration day = head.settings.lifecycle_day;
  return {head.replica.steady_ms(day), day / std::chrono::milliseconds(1)};
}

JobPace Lifecycles::pace() const {
  const Duration period = rule_period(head_);
  const Duration soon = std::min(period, kFirstPass);
  return {.rest = head_.replica.doubts_time() ? soon : period,
          .first_rest = soon,
          .retry = {soon, period}};
}

Task<Result<JobStep>> Lifecycles::step(JobLane, JobGate&) {
  if (head_.replica.doubts_time()) co_return JobStep();
  if (pass_.has_ended()) pass_ = ExpiryPass(pass_.take_quiet_buckets());
  Rows rows(head_.table);
  const Result<std::vector<ExpireKey>> page = pass_.next_page(rows, lifecycle_clock(head_));
  JobStep done{!pass_.has_ended()};
  if (!page) {
    done.outcome = page.error();
    co_return done;
  }
  std::vector<Proposal> proposals;
  proposals.reserve(page->size());
  for (const ExpireKey& command : *page) proposals.emplace_back(head_, command);
  for (const Proposal& proposal : proposals) {
    const Result<Outcome> outcome = DFS_AWAIT(proposal.outcome());
    if (!outcome) done.outcome = outcome.error();
    // A refusal is no failure. A lock may protect the version, or it has gone.
    if (!outcome || outcome->type != KeyChanged::kType) continue;
    const Result<KeyChanged> changed = decode<KeyChanged>(outcome->body);
    if (changed && !changed->entry.key.empty()) ++done.deleted;
  }
  co_return done;
}

}  // namespace dfs
