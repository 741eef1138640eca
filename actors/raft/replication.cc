// Log replication (Raft 5.3, 5.4.2), pipelined (thesis 10.2.1).
#include "actors/raft/raft.h"

namespace dfs::raft {

namespace {

constexpr int64_t kStepBackMs = 10'000;
constexpr size_t kEntryBytes = 64;  // about what an entry takes in a message besides its texts
// While the active members keep up, a standby member waits for so many entries, or for a pause of
// so many standby delays.
constexpr LogIndex kCalmBatchEntries = 32;
constexpr int kCalmDelays = 4;
constexpr int kLoneHeartbeats = 5;  // between two rounds of a leader without other members

}  // namespace

void Raft::lead(Time now) {
  if (quorum_contact(now) + settings_.election_max < now) {
    // Whoever can reach the others shall be found; clients shall not wait here in vain.
    return become_follower(now, term(), 0);
  }
  if (now >= standby_batch_at_) send_standby_batch();
  if (now >= heartbeat_at_) {
    heartbeat_at_ = now + settings_.heartbeat * (progress_.empty() ? kLoneHeartbeats : 1);
    end_standbys();
    begin_round(now);
    raise_level(now);
    step_aside(now);
    for (auto& [member, progress] : progress_) {
      progress.count_standstill(log_.last(), settings_.heartbeat);
    }
    leave_stuck_disk(now);
  }
  drive_transfer(now);
}

void Raft::begin_round(Time now) {
  time_.reckon(now, quorum_);
  rounds_.emplace_back(++round_, now);
  for (auto& [member, progress] : progress_) heartbeat(now, member, progress);
  confirm_rounds(now);
}

void Raft::heartbeat(Time now, MemberId member, Progress& progress) {
  // What it lacks was cut from the log while an append to it was lost, or read from the disk.
  if (progress.next < log_.first()) progress.become_snapshot();
  auto message = to<AppendEntries>(member);
  message.commit = commit_;
  message.round = round_;
  message.time_ms = time_.at(now);
  if (progress.flow == Flow::snapshot) {
    // It says only who leads: everybody's log agrees before its beginning.
    snapshots_.push_back(member);
  } else {
    // It also finds out whether what was sent has arrived.
    message.prev_index = progress.next - 1;
    message.prev_term = *log_.term_at(progress.next - 1);
    if (!progress.room.damaged.empty()) snapshots_.push_back(member);
  }
  send(std::move(message));
}

void Raft::flush() {
  for (auto& [member, progress] : progress_) send_appends(member, progress);
}

void Raft::send_appends(MemberId member, Progress& progress) {
  while (progress.flow != Flow::snapshot && !progress.waiting && !progress.fetching) {
    if (progress.next < log_.first()) return want_snapshot(member, progress);
    if (progress.next > log_.last()) {
      // The next heartbeat will do to find out where a log stands that lacks nothing we know of.
      return;
    }
    if (progress.standby && progress.next > standby_batch_end_) return;
    if (!has_window(progress)) return;
    auto entries = log_.entries(progress.next, settings_.append_bytes_max);
    if (!entries) {
      progress.fetching = true;
      // Reads take turns with the leader's writes. Small ones would never catch up with those.
      const size_t window =
          progress.flow == Flow::probe ? 0 : settings_.flying_bytes_max - progress.flying_bytes;
      const size_t bytes = std::min(window, settings_.fetch_bytes_max);
      fetches_.push_back({member, progress.next, std::max(bytes, settings_.append_bytes_max)});
      return;
    }
    send_append(member, progress, std::move(*entries));
  }
}

bool Raft::has_window(const Progress& progress) const {
  return progress.flights.size() < settings_.flights_max &&
         progress.flying_bytes < settings_.flying_bytes_max;
}

void Raft::send_append(MemberId member, Progress& progress, LogEntries entries) {
  auto message = to<AppendEntries>(member);
  message.prev_index = progress.next - 1;
  message.prev_term = *log_.term_at(progress.next - 1);
  message.commit = commit_;
  message.round = round_;
  size_t bytes = 0;
  for (const auto& entry : entries) bytes += entry->body.size() + entry->client.size();
  if (progress.flow == Flow::probe) {
    progress.waiting = true;
  } else {
    progress.next = entries.back()->index + 1;
    progress.sent(entries.back()->index, bytes);
  }
  message.entries = std::move(entries);
  send(std::move(message));
}

void Raft::fetched(Time now, MemberId member, LogIndex from, const LogEntries& entries) {
  const auto found = progress_.find(member);
  if (role_ != Role::leader || found == progress_.end()) return;
  Progress& progress = found->second;
  progress.fetching = false;
  // The answer may be to an earlier question, and the log may have been cut since.
  if (progress.flow == Flow::snapshot || progress.next != from || from < log_.first()) {
    return send_appends(member, progress);
  }
  // When the disk failed, the next heartbeat's answer makes it try again.
  if (entries.empty()) return;
  for (const auto& entry : entries) {
    if (entry->index > log_.last() || entry->term != log_.term_at(entry->index)) return;
  }
  for (auto from_here = entries.begin(); from_here != entries.end();) {
    auto end = from_here;
    for (size_t bytes = 0; end != entries.end(); ++end) {
      bytes += (*end)->body.size() + (*end)->client.size() + (*end)->requester.size() + kEntryBytes;
      if (settings_.fetch_bytes_max != 0 && bytes > settings_.append_bytes_max &&
          end != from_here) {
        break;
      }
    }
    send_append(member, progress, LogEntries(from_here, end));
    from_here = end;
    if (progress.waiting || !has_window(progress)) break;
  }
  send_appends(member, progress);
  drive_transfer(now);
}

void Raft::want_snapshot(MemberId member, Progress& progress) {
  progress.become_snapshot();
  snapshots_.push_back(member);
}

InstallSnapshot Raft::offer_to(MemberId member) const {
  auto offer = to<InstallSnapshot>(member);
  offer.round = round_;
  return offer;
}

void Raft::on(Time now, const AppendEntriesReply& message) {
  const auto found = progress_.find(message.from);
  if (role_ != Role::leader || found == progress_.end()) return;
  Progress& progress = found->second;
  progress.contact = now;
  progress.heard = true;
  progress.level = message.level;
  progress.room = {message.disk_bytes, message.disk_free_bytes, message.full,
                   message.damaged,    message.table_bytes,     message.room_bytes};
  progress.applied = std::max(progress.applied, message.applied);
  if (message.round > progress.round && message.round <= round_) {
    progress.round = message.round;
    confirm_rounds(now);
  }
  progress.differs = message.differs;
  if (message.differs) {
    begin_anew(progress, message);
  } else if (message.accepted) {
    on_accepted(now, progress, message);
  } else {
    on_refused(progress, message);
  }
  // A change of members that was committed just now may have ended its membership, or ours.
  const auto still = progress_.find(message.from);
  if (role_ != Role::leader || still == progress_.end()) return;
  send_appends(message.from, still->second);
  drive_transfer(now);
}

void Raft::on_accepted(Time now, Progress& progress, const AppendEntriesReply& message) {
  if (message.index > log_.last()) {
    // Only this leader writes entries of its term. So its own memory has returned to the past.
    if (message.hint_term == term()) step_down(now);
    return;
  }
  if (message.round != 0 && message.round < progress.rollback_round) return;
  progress.landed(message.index);
  const bool grew = message.index > progress.match;
  if (grew) {
    progress.match_round = round_;
    progress.stands_for = Time::zero();
  }
  progress.match = std::max(progress.match, message.index);
  progress.next = std::max(progress.next, progress.match + 1);
  const bool answered = message.prev_index + 1 >= progress.next || grew;
  if (progress.flow == Flow::probe && answered) {
    progress.become_replicate();
  } else if (progress.flow == Flow::snapshot && progress.match + 1 >= log_.first()) {
    progress.needs = commit_;
    progress.become_replicate();
  }
  if (grew) advance_commit(now);
}

void Raft::on_refused(Progress& progress, const AppendEntriesReply& message) {
  notice_rollback(progress, message);
  if (progress.flow == Flow::snapshot || message.prev_index <= progress.match) return;  // outdated
  if (progress.flow == Flow::probe && message.prev_index != progress.next - 1) return;
  // Whole terms are skipped at once: nothing of a later term than the member has at `index` can be
  // in its log there (5.3, the optimisation at the end).
  const LogIndex common = log_.last_at_most(message.index, message.hint_term);
  const LogIndex next = std::min(message.prev_index, common + 1);
  const LogIndex least = progress.match + 1;
  progress.become_probe();
  progress.next = std::max(next, least);
  progress.needs = commit_;
}

void Raft::advance_commit(Time now) {
  const LogIndex index = quorum_.reached([&](MemberId id) -> uint64_t {
    if (id == settings_.id) return log_.stable();
    const auto found = progress_.find(id);
    return found == progress_.end() ? 0 : found->second.match;
  });
  // "Only log entries from the leader's current term are committed by counting replicas" (5.4.2).
  if (index <= commit_ || log_.term_at(index) != term()) return;
  set_commit(index);
  choose_standbys();
  // No entry waits for a standby member, so its batch may grow.
  if (standby_batch_at_ != Time::max() && commit_ == log_.last() && transfer_to_ == 0 &&
      commit_ < standby_batch_end_ + kCalmBatchEntries) {
    standby_batch_at_ = now + kCalmDelays * settings_.standby_delay;
  }
  finish_change(now);
  if (role_ == Role::leader) confirm_reads(now);
}

void Raft::set_commit(LogIndex index) {
  commit_ = std::max(commit_, index);
  while (members_.size() > 1 && members_[1].first <= commit_) members_.pop_front();
}

Result<LogIndex> Raft::propose(Time now, LogEntry entry) {
  if (role_ != Role::leader) {
    return {Code::not_leader, "this member does not lead; ask the one that does"};
  }
  if (transfer_to_ != 0) {
    return Error{Code::busy, "leadership is being handed over; ask again shortly", {}, 50};
  }
  if (log_.unstable_bytes() > settings_.unstable_bytes_max) {
    return Error{Code::busy, "the log's disk is behind; ask again shortly", {}, 50};
  }
  append_own(now, std::move(entry));
  return log_.last();
}

// Time stands still while it is a little ahead of the clocks. By more it is only where a group went
// by clocks that were wrong: then it steps back once.
int64_t Raft::next_time(Time now) const {
  const int64_t time_ms = time_.at(now);
  return time_ms != 0 && time_ms + kStepBackMs < time_ms_ ? time_ms : std::max(time_ms_, time_ms);
}

void Raft::append_own(Time now, LogEntry entry) {
  entry.index = log_.last() + 1;
  entry.term = term();
  time_.reckon(now, quorum_);
  entry.time_ms = time_ms_ = next_time(now);
  ++promise_;
  auto shared = std::make_shared<const LogEntry>(std::move(entry));
  log_.append(shared);
  if (shared->type == ChangeMembers::kType) {
    adopt(now, *shared);
    heartbeat_at_ = std::min(heartbeat_at_, now + settings_.heartbeat);
  }
  plan_standby_batch(now);
}

void Raft::on(Time now, const AppendEntries& message) {
  // A term has two leaders only if this one has returned to the time when it was alone.
  if (!given_up_) {
    diverged_ |= role_ == Role::leader ? quorum_.alone(settings_.id) : contradicts_commit(message);
  }
  if (role_ == Role::leader || diverged_) return;
  hear(now, message.from);
  heard_commit_ = std::max(heard_commit_, message.commit);
  // Only heartbeats tell it.
  if (message.entries.empty()) time_.told(now, message.time_ms);
  if (given_up_) return answer(message, hard_promise_, false, 0);
  // Committed entries are the same everywhere.
  if (message.prev_index < commit_ || installing_) {
    return answer(message, hard_promise_, true, std::min(commit_, log_.stable()));
  }
  if (log_.term_at(message.prev_index) != message.prev_term) {
    return answer(message, hard_promise_, false,
                  log_.last_at_most(message.prev_index, message.prev_term));
  }
  if (!acceptable(message)) return;
  append_received(now, message);
  const LogIndex last = message.prev_index + message.entries.size();
  set_commit(std::min(message.commit, last));
  // A heartbeat is answered at once, with what is on disk by now, so that a slow disk does not look
  // like a dead member.
  if (message.entries.empty()) {
    answer(message, hard_promise_, true, std::min(last, log_.stable()));
  } else {
    answer(message, promise_, true, last, false);
  }
}

void Raft::answer(const AppendEntries& message, uint64_t promise, bool accepted, LogIndex index,
                  bool of_hard) {
  auto reply = reply_for(message.from);
  reply.accepted = accepted;
  reply.prev_index = message.prev_index;
  reply.index = index;
  reply.hint_term = log_.term_at(index).value_or(0);
  reply.round = message.round;
  send_after(promise, std::move(reply), of_hard);
}

AppendEntriesReply Raft::reply_for(MemberId leader) const {
  auto reply = to<AppendEntriesReply>(leader);
  reply.applied = given_up_ ? 0 : applied_;
  reply.differs = given_up_;
  if (!given_up_ && milestone_.index != 0) reply.milestone = {milestone_};
  reply.disk_bytes = room_.disk_bytes;
  reply.disk_free_bytes = room_.disk_free_bytes;
  reply.full = room_.full;
  reply.damaged = room_.damaged;
  reply.table_bytes = room_.table_bytes;
  reply.room_bytes = room_.room_bytes;
  reply.level = settings_.level;
  return reply;
}

bool Raft::acceptable(const AppendEntries& message) const {
  LogIndex index = message.prev_index;
  uint64_t last_term = message.prev_term;
  for (const auto& entry : message.entries) {
    if (entry->index != ++index || entry->term < last_term || entry->term > message.term) {
      return false;
    }
    last_term = entry->term;
    if (entry->type == ChangeMembers::kType && !decode<ChangeMembers>(entry->body)) return false;
  }
  return true;
}

void Raft::append_received(Time now, const AppendEntries& message) {
  for (const auto& entry : message.entries) {
    const auto own = log_.term_at(entry->index);
    if (own == entry->term) continue;
    if (own) {
      DFS_ASSERT(entry->index > commit_);
      log_.truncate_from(entry->index);
      forget_members_from(now, entry->index);
    }
    ++promise_;
    log_.append(entry);
    time_ms_ = entry->time_ms;
    if (entry->type == ChangeMembers::kType) adopt(now, *entry);
  }
}

void Raft::on(Time now, const InstallSnapshot& message) {
  if (role_ == Role::leader) return;
  hear(now, message.from);
  if (installing_) return;
  if (given_up_ || (message.index > commit_ && log_.term_at(message.index) != message.index_term)) {
    installing_ = true;
    install_ = message;
    return;
  }
  // The log has all that the snapshot has.
  set_commit(message.index);
  auto reply = reply_for(message.from);
  reply.accepted = true;
  reply.index = message.index > log_.stable() ? log_.stable() : commit();
  reply.round = message.round;
  send_after(hard_promise_, reply);
}

void Raft::installed(Time now, const InstallSnapshot& snapshot) {
  DFS_ASSERT(given_up_ || snapshot.index > commit_);
  installing_ = given_up_ = false;
  milestone_ = {};
  log_.restart_after(snapshot.index, snapshot.index_term);
  time_ms_ = snapshot.time_ms;
  commit_ = applied_ = snapshot.index;
  members_.clear();
  members_.emplace_back(snapshot.index, snapshot.members);
  members_changed(now);
  if (leader_ == 0) return;
  auto reply = reply_for(leader_);
  reply.accepted = true;
  reply.index = snapshot.index;
  send_after(hard_promise_, reply);
}

}  // namespace dfs::raft
