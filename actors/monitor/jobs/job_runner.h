// Runs the jobs of a leader. It owns their loops, pauses and limits, the wait after an error, and
// the record that `dfsctl tasks` shows.
#pragma once

#include <list>
#include <map>
#include <optional>

#include "actors/monitor/cluster/symptom.h"
#include "actors/monitor/jobs/job.h"
#include "messages/tasks.h"

namespace dfs {

class JobRunner {
 public:
  explicit JobRunner(const Leadership& head) : head_(head) {}

  // The job must live until stop().
  void run(LeaderJob& job);
  void stop();

  // The lane has new work, so its rest or its wait ends. It does nothing if the job does not run.
  void wake(const JobKind& kind, JobLane lane = 0);
  // The settings or the nodes have changed. That may help, so lanes that have failed try again
  // soon.
  void look_again();

  std::string trouble_of(const JobKind& kind, JobLane lane) const;
  std::vector<TaskView> tasks(bool with_idle) const;
  SymptomList failing() const;  // the jobs that have kept failing for ten minutes

 private:
  struct Lane {
    Instant due = {};
    Backoff retry;
    bool runs = false;   // a step is under way
    bool woken = false;  // during that step
    bool is_in_pass = false;
    bool has_deleted = false;  // in this pass
    bool has_failed = false;   // likewise
    std::string trouble = {};  // of the last pass that has ended, or of this one
    Instant troubled_since = {};
  };
  struct Slot {
    Slot(const Leadership& head, LeaderJob& its_job)
        : job(its_job), gate(head, its_job.kind), timer(head.bus) {}

    LeaderJob& job;
    JobGate gate;
    JobTimer timer;
    std::map<JobLane, Lane> lanes;
    Instant first_due = {};
    Instant looked_at = {};
    bool looks = false;  // look() is on the stack
    TaskView record;     // its counts
  };

  void look(Slot& slot);
  std::optional<JobLane> next_lane(Slot& slot);
  Task<void> take_step(Slot* slot, JobLane number);
  void note_step(Slot& slot, Lane& lane, const JobStep& step);
  Duration end_pass(Slot& slot, Lane& lane);
  TaskView view_of(const Slot& slot) const;

  const Leadership& head_;
  std::list<Slot> slots_;
  TaskScope scope_;  // last: its flows use all of the above
};

}  // namespace dfs
