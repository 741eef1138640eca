// Members that the majority does not need get new entries in batches (README.md, "Standby").
#include "actors/raft/raft.h"

namespace dfs::raft {

// The members that made the last commit stay active, but no more of them than a majority needs.
void Raft::choose_standbys() {
  if (settings_.standby_delay == Time::zero()) return;
  const auto is_active = [this](MemberId id) {
    const auto found = progress_.find(id);
    return found == progress_.end() ? id == settings_.id : !found->second.standby;
  };
  for (auto& [member, progress] : progress_) progress.standby = progress.match < commit_;
  for (auto& [member, progress] : progress_) {
    if (progress.standby) continue;
    progress.standby = true;
    progress.standby = quorum_.won(is_active);
  }
}

// The next entry goes to all members, and shows again which of them are the fastest.
void Raft::end_standbys() {
  for (auto& [member, progress] : progress_) progress.standby = false;
}

void Raft::plan_standby_batch(Time now) {
  if (settings_.standby_delay == Time::zero() || progress_.empty()) return;
  standby_batch_at_ = std::min(standby_batch_at_, now + settings_.standby_delay);
}

void Raft::wake_standby(MemberId member, LogIndex index) {
  const auto found = progress_.find(member);
  if (found != progress_.end() && found->second.next <= index) send_standby_batch();
}

void Raft::send_standby_batch() {
  standby_batch_at_ = Time::max();
  standby_batch_end_ = log_.last();
  flush();
}

}  // namespace dfs::raft
