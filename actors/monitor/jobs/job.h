// A job of the leader says how to do one step, and what its state is. JobRunner does the rest.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "actors/monitor/leader/leadership.h"
#include "broker/backoff.h"
#include "broker/task.h"
#include "messages/cluster/jobs.h"
#include "messages/raft.h"

namespace dfs {

// A part of a job that fails and waits by itself, such as the work for one pool.
using JobLane = uint64_t;

// Steps form a pass. An error in place of a step ends the pass too.
struct JobStep {
  bool more = false;  // the pass goes on
  uint64_t deleted = 0;
  uint64_t deleted_bytes = 0;
  Result<void> outcome = {};  // an error: the step has left something out, so the pass fails
};

struct JobPace {
  Duration rest = {};  // between two passes
  // Between two steps, so that the requests of clients come first.
  Duration pause = std::chrono::milliseconds(10);
  Duration first_rest = {};                                             // of a new leader
  Backoff retry = {std::chrono::seconds(1), std::chrono::seconds(10)};  // after a failed pass
  size_t lanes_at_once = 1;
};

struct JobState {
  bool has_work = false;  // that an administrator should see
  std::string text = {};
  uint64_t bytes_left = 0;  // 0: not known
};

// What an administrator has set for a job. Nothing is set if the table cannot be read.
TaskRow settings_of(Table& table, const JobKind& kind);

// Makes a step obey the pause and the limit of its job. An administrator may change both meanwhile.
class JobGate {
 public:
  JobGate(const Leadership& head, const JobKind& kind) : head_(head), kind_(kind) {}

  // Awaited before so many bytes move. It returns false if `is_given_up` becomes true first.
  Task<bool> pass(uint64_t bytes, std::function<bool()> is_given_up = {});
  uint64_t bytes_done() const { return bytes_done_; }
  void count_anew() { bytes_done_ = 0; }

 private:
  const Leadership& head_;
  const JobKind& kind_;
  uint64_t bytes_done_ = 0;
  double owed_bytes_ = 0;  // that have moved ahead of the limit
  Instant paid_at_ = {};
};

class LeaderJob {
 public:
  explicit LeaderJob(const JobKind& its_kind) : kind(its_kind) {}
  virtual ~LeaderJob() = default;
  LeaderJob(const LeaderJob&) = delete;
  LeaderJob& operator=(const LeaderJob&) = delete;

  // The runner asks again after each step.
  virtual JobPace pace() const = 0;
  // The most urgent first. There is always one.
  virtual std::vector<JobLane> lanes() const { return {0}; }
  // A step reads a bounded number of rows. The runner never has two of one lane under way.
  virtual Task<Result<JobStep>> step(JobLane lane, JobGate& gate) = 0;
  virtual JobState state() const { return {}; }

  const JobKind& kind;
};

// One lane for each pool.
std::vector<JobLane> pool_lanes(const ClusterView& cluster);

}  // namespace dfs
