#include "actors/raft/group_time.h"

#include <algorithm>
#include <cstdlib>

namespace dfs::raft {

namespace {

constexpr Time kSightLasts = std::chrono::seconds(5);
constexpr Time kSettles = std::chrono::seconds(5);
constexpr size_t kStepsKept = 64;
constexpr Time kStartDoubted = std::chrono::hours(1);
// No group is away for so long: its clock is wrong when it starts.
constexpr int64_t kAwayMaxMs = int64_t{180} * 24 * 3'600'000;
constexpr int64_t kMessageMaxMs = 60'000;  // no message takes longer

int64_t in_ms(Time time) {
  return std::chrono::duration_cast<std::chrono::milliseconds>(time).count();
}

// Within a factor of two: neither drift nor a slow message makes another step.
bool is_same_step(int64_t one_ms, int64_t other_ms) {
  return std::abs(one_ms - other_ms) <= std::min(std::abs(one_ms), std::abs(other_ms));
}

}  // namespace

void ClockSight::saw(Time now, int64_t ahead_ms) {
  const bool set_back = ahead_ms + kMessageMaxMs < std::max(before_, latest_);
  if (set_back) before_ = latest_ = INT64_MIN;
  if (now - since_ >= kSightLasts) {
    before_ = now - since_ < 2 * kSightLasts ? latest_ : INT64_MIN;
    latest_ = INT64_MIN;
    since_ = now;
  }
  latest_ = std::max(latest_, ahead_ms);
}

void GroupTime::own_clock(Time now, int64_t clock_ms) {
  own_ = clock_ms - in_ms(now);
}

void GroupTime::clock_of(MemberId member, Time now, int64_t clock_ms) {
  if (clock_ms == 0) {
    clocks_.erase(member);
    others_tell_clocks_ = false;
  } else {
    others_tell_clocks_ = true;
    clocks_[member].saw(now, clock_ms - in_ms(now));
  }
}

void GroupTime::told(Time now, int64_t time_ms) {
  pending_.reset();
  shown_.reset();
  if (time_ms == 0) {
    leaders_.reset();
    time_.reset();
    return;
  }
  if (!leaders_) leaders_.emplace();
  leaders_->saw(now, time_ms - in_ms(now));
  set_time(now, leaders_->ahead_ms());
}

void GroupTime::begin_to_lead(int64_t log_ms) {
  if (!time_) log_ms_ = log_ms;
}

void GroupTime::set_time(Time now, int64_t ahead) {
  const bool starts = !time_;
  const int64_t before = time_.value_or(log_ms_ - in_ms(now));
  time_ = ahead;
  if ((starts && log_ms_ == 0) || std::abs(ahead - before) <= kStepMs) return;
  if (steps_.size() == kStepsKept) {
    // The first two become one, which says the less of what is old.
    steps_[1].before = std::min(steps_[0].before, steps_[1].before);
    steps_.pop_front();
  }
  steps_.push_back({now, before, starts ? kStartDoubted : Time::max()});
}

int64_t GroupTime::steady(Time now, Time within) const {
  int64_t ahead = time_ ? *time_ : own_.value_or(0);
  for (const Step& step : steps_) {
    const Time since = now - step.at;
    if (since < within && since < step.counts_for) ahead = std::min(ahead, step.before);
  }
  return ahead + in_ms(now);
}

// The clocks of two members that disagree while a third is away: one of them is wrong, and the time
// was never far from the other one.
int64_t GroupTime::Reached::nearest_to(int64_t time) const {
  if (time <= least) return least;
  return time >= most || most - time < time - least ? most : least;
}

// Nothing where a majority tells no clock.
std::optional<GroupTime::Reached> GroupTime::majority(Time now, const Quorum& quorum) const {
  const int64_t now_ms = in_ms(now);
  const auto reached = [&](uint64_t unknown) {
    return quorum.reached([&](MemberId id) -> uint64_t {
      const auto clock = clocks_.find(id);
      if (id != self_ && clock == clocks_.end()) return unknown;
      const int64_t ahead = id == self_ ? *own_ : clock->second.ahead_ms();
      return static_cast<uint64_t>(std::max<int64_t>(ahead + now_ms, 1));
    });
  };
  const uint64_t least = reached(0);
  if (least == 0) return std::nullopt;
  const uint64_t most = reached(UINT64_MAX);
  return Reached{static_cast<int64_t>(least) - now_ms, static_cast<int64_t>(most) - now_ms};
}

void GroupTime::reckon(Time now, const Quorum& quorum) {
  if (!own_) return;
  leaders_.reset();
  std::optional<Reached> clocks = majority(now, quorum);
  if (!clocks && !others_tell_clocks_) {
    shown_ = own_;
    set_time(now, *own_);
    pending_.reset();
    return;
  }
  // Most members are new, and were not heard yet.
  if (!clocks) clocks = Reached{*own_, *own_};
  const int64_t log = log_ms_ - in_ms(now);
  const bool wrong = log_ms_ != 0 && clocks->least - log > kAwayMaxMs;  // matters only at a start
  if (!time_) {
    set_time(now, wrong ? log : std::max(clocks->least, log));
    if (!wrong) settles_until_ = now + kSettles;
  }
  const int64_t reached = clocks->nearest_to(*time_);
  shown_ = reached;
  const bool late = now < settles_until_ && clocks->least > *time_ && !wrong;
  if (clocks->most - clocks->least <= kStepMs) settles_until_ = now;
  if (late || std::abs(reached - *time_) <= kStepMs) {
    set_time(now, reached);
    pending_.reset();
    return;
  }
  const int64_t step_ms = reached - *time_;
  if (!pending_ || !is_same_step(pending_->ms, step_ms)) pending_ = {now};
  pending_->ms = step_ms;
  if (now - pending_->since < kStepAfter) return;
  set_time(now, reached);
  pending_.reset();
}

int64_t GroupTime::at(Time now) const {
  const std::optional<int64_t> ahead = time_ ? time_ : own_;
  return ahead ? *ahead + in_ms(now) : 0;
}

int64_t GroupTime::latest(Time now) const {
  return shown_ ? std::max(at(now), *shown_ + in_ms(now)) : at(now);
}

int64_t GroupTime::off_ms(MemberId member) const {
  if (!time_) return 0;
  if (member == self_) return own_ ? *own_ - *time_ : 0;
  const auto clock = clocks_.find(member);
  return clock == clocks_.end() ? 0 : clock->second.ahead_ms() - *time_;
}

}  // namespace dfs::raft
