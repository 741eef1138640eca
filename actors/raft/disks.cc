// Members whose disks store nothing, or have returned to an older state (disks.md).
#include "actors/raft/raft.h"

namespace dfs::raft {

namespace {

// A disk that all members share recovers for all of them, but not in the same moment.
constexpr Time kReportLasts = std::chrono::seconds(2);

}  // namespace

void Raft::tell_slow(Time now, MemberId member, Time slow_for) {
  if (member == settings_.id) slow_for_ = slow_for;
  const auto found = progress_.find(member);
  if (found == progress_.end()) return;
  found->second.slow_for = slow_for;
  found->second.slow_until = now + kReportLasts;
}

Time Raft::slow_for(Time now, MemberId member) const {
  if (member == settings_.id) return slow_for_;
  const auto found = progress_.find(member);
  if (found == progress_.end()) return Time::zero();
  const Progress& progress = found->second;
  return std::max(progress.stands_for,
                  now < progress.slow_until ? progress.slow_for : Time::zero());
}

// A leader answers a change only when its own disk has it. It stays if the others are no better.
void Raft::leave_stuck_disk(Time now) {
  if (slow_for_ < kStuckAfter) stuck_transfer_ = false;
  if (slow_for_ < kStuckAfter || transfer_to_ != 0) return;
  const bool others_store = quorum_.won([&](MemberId member) {
    const auto found = progress_.find(member);
    if (found == progress_.end()) return false;
    const Progress& progress = found->second;
    const bool near = progress.heard && progress.contact + settings_.election_min > now;
    // A member may stand still only because it waits for entries from this disk.
    return near && now >= progress.slow_until &&
           (progress.fetching || progress.stands_for < kSlowAfter);
  });
  if (!others_store) return;
  // A transfer fails if the successor needs entries from this disk. An election does not.
  if (std::exchange(stuck_transfer_, true) || !transfer(now, 0)) step_down(now);
}

void Raft::limit_votes(Time now, const VoteLimits& limits) {
  limits_ = limits;
  const bool stands = role_ == Role::pre_candidate || role_ == Role::candidate;
  if (limits.term > term() || (stands && !may_win(last_entry(), true))) {
    become_follower(now, std::max(limits.term, term()), 0);
  }
}

bool Raft::may_win(EntryId last, bool transfer) const {
  return !given_up_ && last.index >= heard_commit_ && limits_.allow(last, transfer);
}

void Raft::give_up_log(Time now) {
  given_up_ = true;
  diverged_ = installing_ = false;
  install_.reset();
  if (role_ != Role::follower) become_follower(now, term(), 0);
}

// What the member has acknowledged counts for no further commit.
void Raft::begin_anew(Progress& progress, const AppendEntriesReply& message) {
  if (progress.flow == Flow::snapshot && progress.match == 0) return;
  progress.match = progress.applied = 0;
  progress.rollback_round = message.round;
  progress.needs = std::max(commit_, term_begin_);
  progress.become_snapshot();
}

// The request left after the member's last acknowledgement had arrived. So this is no late answer.
void Raft::notice_rollback(Progress& progress, const AppendEntriesReply& refusal) {
  if (refusal.index >= progress.match || refusal.round <= progress.match_round) return;
  rollbacks_.push_back({refusal.from, progress.match, refusal.index});
  progress.match = 0;
  progress.applied = refusal.applied;
  progress.rollback_round = refusal.round;
  progress.become_probe();
  progress.next = refusal.prev_index + 1;
}

bool Raft::contradicts_commit(const AppendEntries& message) const {
  const auto differs = [this](LogIndex index, uint64_t index_term) {
    return index <= commit_ && log_.term_at(index).value_or(index_term) != index_term;
  };
  return differs(message.prev_index, message.prev_term) ||
         std::ranges::any_of(message.entries,
                             [&](const auto& entry) { return differs(entry->index, entry->term); });
}

}  // namespace dfs::raft
