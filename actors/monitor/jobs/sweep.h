// A job whose steps are batches in the log. Each command answers with Pruned.
#pragma once

#include <functional>
#include <string>

#include "actors/monitor/jobs/job.h"
#include "actors/monitor/jobs/proposal.h"

namespace dfs {

// Whether the table has a row in that range, or of that kind. False if it cannot be read.
bool any_row(Table& table, const std::string& from, const std::string& until);
bool any_row(Table& table, char kind);

using SweepStep = Task<Result<JobStep>>;

SweepStep no_batch();
// The pass goes on if the batch says so, or if it has reached its limit of rows.
SweepStep await_batch(Proposal proposal, uint64_t limit);
template <Message M>
SweepStep batch_of(const Leadership& head, const M& command) {
  return await_batch(Proposal(head, command), command.limit);
}

class Sweep final : public LeaderJob {
 public:
  // `look` finds out whether there is work, and proposes a batch.
  Sweep(const JobKind& its_kind, std::function<JobPace()> pace, std::function<SweepStep()> look)
      : LeaderJob(its_kind), pace_(std::move(pace)), look_(std::move(look)) {}

  JobPace pace() const override { return pace_(); }
  SweepStep step(JobLane, JobGate&) override { return look_(); }

 private:
  const std::function<JobPace()> pace_;
  const std::function<SweepStep()> look_;
};

}  // namespace dfs
