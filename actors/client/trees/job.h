// What the parts of one flow over a tree share: the client, the tracker, and the knowledge of
// whether the cluster answers.
#pragma once

#include <optional>

#include "actors/client/trees/tracker.h"
#include "actors/client/trees/tree_walk.h"

namespace dfs::trees {

// True if the error is about the cluster, and not about one file.
bool is_outage(Code code);

class Job {
 public:
  // `jobs` scales how much happens at once. With `stale`, any head answers the reads.
  Job(Client& client, Tracker& tracker, uint32_t jobs = 4, bool stale = false);

  // The flow must begin nothing more.
  bool over() const { return tracker.away; }
  Instant now() const { return client.bus().now(); }
  // How many small requests may be under way. They wait for answers, and not for bytes.
  size_t requests_at_once() const;
  // Calls `step` for 0 to `count` - 1, `at_once` at a time, until the job is over.
  Task<void> each(size_t count, size_t at_once, std::function<Task<void>(size_t)> step);
  // Waits while the tracker is behind.
  Task<void> keep_pace();

  // Tells a failure, and returns outcome(). An outage ends the job.
  Result<void> fail(const std::string& path, const Error& error);
  // The same for one of many steps, which began at `begun`. It ends the job only if the other steps
  // cannot work either. The job tells no further outage after that.
  void fail_step(const std::string& path, const Error& error, Instant begun);
  void step_done();
  void bytes_moved() { moved_ = now(); }
  // Of the failures: files that only the key of an S3 client opens.
  uint64_t lacked_keys() const { return lacked_keys_; }
  // The first failure. Its text names the path.
  Result<void> outcome() const;

  void tell(Step step) const;
  void leave_out(LeftOut what, uint64_t count = 1) const;
  void learn(const Freshness& freshness) const;
  void note(const Receipt& receipt) const;

  Task<Result<StatReply>> look_at(std::string path, Moment at);
  Task<Result<InodeInfo>> stat(std::string path, Moment at = {});
  // Of what a symbolic link at `path` leads to.
  Task<Result<InodeInfo>> stat_followed(std::string path, Moment at = {});
  Lister lister(Moment at) const;
  // Rules that look ahead as far as `jobs` allows.
  WalkRules walk_rules() const;

  Client& client;
  Tracker& tracker;
  Counts& counts;
  const uint32_t jobs;
  const bool stale;

 private:
  Task<void> work(size_t count, size_t& next, const std::function<Task<void>(size_t)>& step);
  void tell_failure(const std::string& path, const Error& error);

  std::optional<Error> first_failure_;
  uint32_t failures_in_a_row_ = 0;
  uint64_t lacked_keys_ = 0;
  Instant moved_{};
};

}  // namespace dfs::trees
