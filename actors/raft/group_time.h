// One time for the whole group, whatever the clock of a member shows: what the clocks of a majority
// have reached. Members tell their clocks with messages that they send anyway; the leader reckons
// the time and tells it with its heartbeats.
//
// A step of more than a second that most clocks make together is followed when it has lasted for a
// minute. So a clock that was wrong for a moment leaves nothing behind, even where it is the only
// one. Members that are away may have any clock: they are no reason for a step.
#pragma once

#include <algorithm>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>

#include "actors/raft/progress.h"
#include "actors/raft/quorum.h"

namespace dfs::raft {

// How far another clock is ahead of ours, seen through messages that take their time: it is what
// the quickest of the last seconds said.
class ClockSight {
 public:
  void saw(Time now, int64_t ahead_ms);
  int64_t ahead_ms() const { return std::max(before_, latest_); }

 private:
  int64_t before_ = INT64_MIN;
  int64_t latest_ = INT64_MIN;
  Time since_{};  // when `latest_` began
};

class GroupTime {
 public:
  static constexpr int64_t kStepMs = 1000;  // a member whose clock is off by more is named
  static constexpr Time kStepAfter = std::chrono::seconds(60);

  // `log_ms`: of the last entry. A group that starts with clocks behind it does not believe them at
  // once.
  GroupTime(MemberId self, int64_t log_ms) : self_(self), log_ms_(log_ms) {}

  void own_clock(Time now, int64_t clock_ms);
  void clock_of(MemberId member, Time now, int64_t clock_ms);  // 0: it tells none
  void told(Time now, int64_t time_ms);                        // by the leader; 0: it tells none
  void reckon(Time now, const Quorum& quorum);                 // as the leader
  // A member may get entries, and lead, before a heartbeat has told it the time.
  void begin_to_lead(int64_t log_ms);

  // 0: no clock is known at all. Before a leader is heard it is the member's own clock.
  int64_t at(Time now) const;
  // The same, or what the clocks of a majority show right now when that is later: a step that the
  // time does not follow yet. Only a leader knows of one.
  int64_t latest(Time now) const;
  // The time without the steps forward that it made in the last `within`. What this says to be old
  // is old, also when most clocks are wrong. From the time of the last entry to that of a start is
  // a step, too, for one hour.
  int64_t steady(Time now, Time within) const;
  // A clock minus the time; 0 also when one of them is not known.
  int64_t off_ms(MemberId member) const;

 private:
  // What the clocks of a majority have reached, at least and at most: that depends on the clocks of
  // members that are away.
  struct Reached {
    int64_t least = 0;
    int64_t most = 0;
    int64_t nearest_to(int64_t time) const;
  };
  // A step of the clocks that the time does not follow yet.
  struct Pending {
    Time since;
    int64_t ms = 0;  // as reckoned last
  };
  std::optional<Reached> majority(Time now, const Quorum& quorum) const;
  void set_time(Time now, int64_t ahead);

  const MemberId self_;
  int64_t log_ms_;
  // All in ms ahead of the Time that this member goes by.
  std::optional<int64_t> own_;
  std::map<MemberId, ClockSight> clocks_;
  bool others_tell_clocks_ = true;  // members of earlier versions do not
  std::optional<ClockSight> leaders_;
  std::optional<int64_t> time_;
  std::optional<int64_t> shown_;  // by the clocks of a majority, as reckoned last
  std::optional<Pending> pending_;
  Time settles_until_{};  // not all clocks are known yet, and the time may be too low
  struct Step {
    Time at{};
    int64_t before = 0;  // the time until then
    Time counts_for{};
  };
  std::deque<Step> steps_;  // the last ones
};

}  // namespace dfs::raft
