// What a replica says of itself and of the others.
#include <algorithm>

#include "actors/replica/replica_state.h"

namespace dfs {

namespace {

using std::chrono::duration_cast;
using std::chrono::milliseconds;

uint32_t ms_of(Duration duration) {
  return static_cast<uint32_t>(
      std::clamp<int64_t>(duration_cast<milliseconds>(duration).count(), 0, UINT32_MAX));
}

HeadRole role_of(const raft::Raft& core, Standing standing) {
  switch (core.role()) {
    case raft::Role::leader:
      return HeadRole::leader;
    case raft::Role::follower:
      return standing == Standing::learner ? HeadRole::learner : HeadRole::follower;
    default:
      return HeadRole::candidate;
  }
}

void add_room(HeadStatus& head, const raft::Room& room) {
  head.disk_bytes = room.disk_bytes;
  head.disk_free_bytes = room.disk_free_bytes;
  head.full = room.full;
  head.damaged = room.damaged;
  head.table_bytes = room.table_bytes;
  head.room_bytes = room.room_bytes;
}

}  // namespace

std::optional<Duration> Replica::State::staleness() const {
  if (!running() || installing || stalled || applied.index == 0) return std::nullopt;
  if (!fresh_at) {
    const int64_t age_ms = core->time().at(now()) - applied.time_ms;
    return age_ms < 0 ? Duration::max() : Duration(milliseconds(age_ms));
  }
  if (leading_term != 0 && core->lease_read(now())) return Duration::zero();
  return std::max(Duration::zero(), now() - *fresh_at);
}

HeadList Replica::State::status() const {
  HeadList list;
  list.from = self.member;
  list.log_bytes = log.facts().bytes;
  list.log_syncs = log.facts().syncs;
  list.log_entries = log.facts().entries_written;
  list.log_write_us = static_cast<uint64_t>(save_time / std::chrono::microseconds(1));
  const LookUps look_ups = table.look_ups();
  list.rows_cached = look_ups.cached;
  list.rows_read = look_ups.read;
  if (!core) return list;
  list.leader = core->leader();
  list.table_bytes = room().table_bytes;
  list.room_bytes = room_of_majority();
  list.term = core->term();
  list.time_ms = core->time().at(now());
  const bool leads = core->role() == raft::Role::leader;
  const LogIndex last = core->log().last();
  for (const Member& logged : core->members().members) {
    const Member member = placed(logged);
    HeadStatus head;
    head.head = member.id;
    head.endpoint = member.endpoint;
    head.broker = member.broker;
    head.standing = member.standing;
    head.clock_off_ms = core->time().off_ms(member.id);
    if (member.id == self.member) {
      head.role = role_of(*core, member.standing);
      head.term = core->term();
      head.match = last;
      head.commit = core->known_commit();
      head.applied = applied.index;
      head.installing = fetch != nullptr;
      head.level = settings.level;
      add_room(head, room());
    } else if (const auto known = core->progress().find(member.id);
               leads && known != core->progress().end()) {
      const raft::Progress& progress = known->second;
      const bool learns = member.standing == Standing::learner;
      if (progress.heard) {
        head.role = learns ? HeadRole::learner : HeadRole::follower;
        head.term = core->term();
      }
      head.match = progress.match;
      head.commit = std::min(progress.match, core->known_commit());
      head.applied = progress.applied;
      head.lag = last - std::min(last, progress.match);
      head.silent_ms = ms_of(now() - progress.contact);
      head.installing = progress.flow == raft::Flow::snapshot;
      head.level = progress.level;
      add_room(head, progress.room);
    } else if (member.id == core->leader()) {
      head.role = HeadRole::leader;
      head.term = core->term();
      head.silent_ms = ms_of(now() - core->leader_heard());
    }
    list.heads.push_back(std::move(head));
  }
  return list;
}

}  // namespace dfs
