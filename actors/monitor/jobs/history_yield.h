// The job "room": when the nodes are short of space, the oldest former versions go before their
// time. It ends some, and more when that did not help.
#pragma once

#include "actors/monitor/jobs/job.h"
#include "actors/monitor/leader/space.h"

namespace dfs {

class HistoryYield final : public LeaderJob {
 public:
  HistoryYield(const Leadership& head, const SpaceKeeper& space)
      : LeaderJob(job::kRoom), head_(head), space_(space) {}

  JobPace pace() const override;
  Task<Result<JobStep>> step(JobLane lane, JobGate& gate) override;

  // Whether a writer should wait for this job. Former versions hold so many bytes.
  bool makes_room(uint64_t former_bytes) const;
  // What the snapshot kept may go now.
  void snapshot_deleted() { done_up_to_.bytes.clear(); }
  bool is_short_of_space() const { return room_if_short().has_value(); }

 private:
  struct Room {
    uint64_t total = 0;
    uint64_t free = 0;
  };
  std::optional<Room> room_if_short() const;
  bool has_yielded_within(Duration time) const;

  const Leadership& head_;
  const SpaceKeeper& space_;
  bool proposes_ = false;  // YieldHistory is on its way into the log
  Instant again_ = {};
  std::optional<Instant> yielded_;  // when that last freed something
  uint64_t bytes_left_ = 0;         // of one copy, that are still to be freed
  Blob done_up_to_;                 // YieldHistory::after
};

}  // namespace dfs
