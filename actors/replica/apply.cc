#include "actors/replica/apply.h"

#include <algorithm>

#include "actors/replica/milestones.h"
#include "actors/replica/replay.h"
#include "actors/replica/state_hash.h"

namespace dfs {

namespace {

// Of one turn, so that the actor stays responsive while much is to be applied.
constexpr size_t kTurnEntries = 256;
constexpr size_t kTurnBytes = 1 << 20;

constexpr Duration kTableCatchesUp = std::chrono::milliseconds(20);

// A follower gathers so many committed entries. In a batch, they find the code and the rows in the
// processor's caches. A longer batch would still run when the next entry comes. The leader waits
// for a follower that saves, so that one gathers more.
constexpr LogIndex kFollowerBatch = 8;
constexpr LogIndex kSavingFollowerBatch = 64;

}  // namespace

void LogApplier::apply_committed() {
  if (!is_free() || world_.applied.index() >= seat_.core().commit() || gathers()) return;
  if (!world_.health.applies()) return;
  if (!tools_.table.keeps_up()) {
    world_.trimmer.set_flush_wanted(true);
    world_.trimmer.trim();
    return apply_later(kTableCatchesUp);
  }
  size_t entries_left = kTurnEntries;
  size_t bytes_left = kTurnBytes;
  const LogIndex before = world_.applied.index();
  while (world_.applied.index() < seat_.core().commit()) {
    if (entries_left == 0 || bytes_left == 0) {
      apply_later();
      break;
    }
    const LogIndex from = world_.applied.index() + 1;
    const auto entries = seat_.core().entries(from, bytes_left);
    if (!entries) {
      apply_from_disk();
      break;
    }
    for (const auto& entry : *entries) {
      if (entry->index > seat_.core().commit() || entries_left == 0) break;
      --entries_left;
      bytes_left -= std::min(bytes_left, entry->body.size() + entry->client.size() + 1);
      if (!apply_one(*entry)) return;
    }
  }
  if (world_.applied.index() == before) return;
  seat_.core().applied(world_.applied.index());
  world_.trimmer.trim();
  tools_.loop.pump_again();
}

void LogApplier::prepare_next() {
  const LogIndex next = world_.applied.index() + 1;
  if (!seat_.leads() || next > seat_.core().log().last()) return;
  if (!is_free() || world_.health.damaged()) return;
  const auto entries = seat_.core().entries(next, 1);
  if (entries && !entries->empty()) world_.applied.prepare(*entries->front());
}

bool LogApplier::is_free() const {
  return !applying_later_ && !reading_log_ && !world_.installation.replacing;
}

// The next heartbeat ends the flow of entries, and so does the loss of the leader.
bool LogApplier::gathers() const {
  const raft::Raft& core = seat_.core();
  const bool follows = core.role() == raft::Role::follower && core.leader() != 0;
  if (!entries_flow_ || !follows || world_.follower_reads.waiting() > 0) return false;
  if (core.commit() == core.log().last()) return false;  // the leader waits for nothing here
  const bool saves = core.log().stable() < core.log().last();
  return core.commit() - world_.applied.index() < (saves ? kSavingFollowerBatch : kFollowerBatch);
}

void LogApplier::apply_later(Duration pause) {
  applying_later_ = true;
  tools_.jobs.after(pause, [this] {
    applying_later_ = false;
    tools_.loop.pump();
  });
}

// Committed entries that memory no longer holds: after a start, mostly.
void LogApplier::apply_from_disk() {
  reading_log_ = true;
  auto read = std::make_shared<Result<LogEntries>>(LogEntries());
  const LogIndex from = world_.applied.index() + 1;
  tools_.log.run([read, from](LogStore& store) { *read = store.read(from, kTurnBytes); },
                 [this, read] {
                   if (seat_.running() && *read && world_.health.applies()) apply_all(**read);
                   reading_log_ = false;
                   if (!seat_.running()) return tools_.loop.close_when_idle();
                   if (!*read) return tools_.loop.fail(read->error());
                   seat_.core().applied(world_.applied.index());
                   world_.trimmer.trim();
                   tools_.loop.pump();
                 });
}

// Whoever is told of an entry may propose, and so pump; `reading_log_` keeps that from applying the
// next ones in between.
void LogApplier::apply_all(const LogEntries& entries) {
  for (const auto& entry : entries) {
    if (entry->index > seat_.core().commit() || !apply_one(*entry)) return;
  }
}

// False when the replica or its table failed, or it is gone.
bool LogApplier::apply_one(const LogEntry& entry) {
  DFS_ASSERT(entry.index == world_.applied.index() + 1);
  EntryEffect effect;
  auto outcome = world_.applied.apply(entry, effect);
  if (!outcome) {
    outcome.code() == Code::unsupported ? tools_.loop.fail(outcome.error())
                                        : world_.health.table_failed(outcome.error());
    return false;
  }
  world_.space.count_written(effect.bytes);
  if (entry.type == Type::ChangeMembers) {
    world_.applied.change_members(entry, world_.source.needs_log_after().value_or(entry.index));
  }
  const std::vector<Proposals::Done> waiting = world_.proposals.take(entry.index, entry.term);
  if (!effect.repeated) tools_.machine.applied(entry, *outcome);
  for (const Proposals::Done& done : waiting) {
    done(outcome);
    if (!seat_.running()) return false;
  }
  if (entry.type == Type::ChangeMembers && tools_.watcher.members_changed) {
    tools_.watcher.members_changed();
  }
  if (entry.type == Type::BecomeLeader && seat_.running()) world_.leader_began(entry);
  if (seat_.running()) world_.comparison.take_digest();
  if (seat_.running()) world_.follower_reads.answer_reads();
  return seat_.running() && !world_.health.stalled();
}

Result<Outcome> apply_entry(const LogEntry& entry, Table& table, StateMachine& machine,
                            Replies& replies, AppliedRow& applied, EntryEffect& effect) {
  if (!machine.knows(entry.type)) {
    return Error{Code::unsupported,
                 "a newer version of dfsd wrote log entry " + std::to_string(entry.index) +
                     " (type " + std::to_string(static_cast<int>(entry.type)) +
                     "), and this version cannot apply it; install the newer version here, too"};
  }
  // A request can be in the log twice: proposed again before its first entry was applied.
  auto remembered = replies.find(table, entry);
  if (!remembered) return remembered.error();
  effect.repeated = remembered->has_value();
  Batch batch;
  Outcome outcome;
  if (effect.repeated) {
    outcome = std::move(**remembered);
  } else {
    const uint64_t failed_reads = table.failed_reads();
    outcome = machine.apply(entry, table, batch);
    // The other members could read those rows, so this result would differ from theirs.
    if (outcome.broken) return *outcome.broken;
    if (table.failed_reads() != failed_reads) {
      return table.damage().value_or(Error{Code::io_error, "a row of the table could not be read"});
    }
    replies.remember(entry, outcome, batch);
  }
  if (entry.type == Type::ChangeMembers) batch.put(std::string(kMembersKey), entry.body);
  const uint64_t hash = mix(mix(mix(applied.hash, entry.index), entry.term), batch);
  const AppliedRow row{entry.index, entry.term, entry.time_ms, hash};
  DFS_VALUE(effect.milestone, add_milestone(table, entry, applied, row, batch));
  batch.put(std::string(kAppliedKey), encode(row));
  if (const auto written = table.write(batch); !written) return written.error();
  applied = row;
  for (const auto& [key, value] : batch.changes()) {
    effect.bytes += key.size() + (value ? value->size() : 0);
  }
  return outcome;
}

}  // namespace dfs
