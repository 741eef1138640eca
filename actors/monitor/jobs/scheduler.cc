#include "actors/monitor/jobs/scheduler.h"

#include "actors/monitor/history/schedules.h"
#include "actors/monitor/jobs/proposal.h"

namespace dfs {

JobPace SnapshotScheduler::pace() const {
  constexpr Duration kRest = std::chrono::minutes(1);
  return {.rest = kRest, .retry = {kRest, 10 * kRest}};
}

Task<Result<JobStep>> SnapshotScheduler::step(JobLane, JobGate&) {
  const std::string after = std::exchange(after_, {});
  if (head_.replica.doubts_time()) co_return JobStep();
  Rows rows(head_.table);
  DFS_CO_VALUE(const DueSchedules due, due_schedules(rows, after, head_.replica.time_ms()));
  JobStep done{!due.next.empty()};
  for (const std::string& path : due.paths) {
    const Proposal proposal(head_, FollowSchedule{path});
    const Result<std::string> answer = DFS_AWAIT(proposal.answer());
    const Result<Pruned> pruned = answer ? decode<Pruned>(*answer) : answer.error();
    if (pruned) {
      done.deleted += pruned->rows;
    } else {
      done.outcome = Error{pruned.code(), path + ": " + pruned.error().text};
    }
  }
  after_ = due.next;
  co_return done;
}

}  // namespace dfs
