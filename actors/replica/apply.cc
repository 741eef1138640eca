// What is committed is applied to the table, in order; then the log may forget it.
#include <algorithm>
#include <cstring>

#include "actors/replica/replay.h"
#include "actors/replica/replica_state.h"

namespace dfs {

namespace {

// Of one turn, so that the actor stays responsive while much is to be applied.
constexpr size_t kTurnEntries = 256;
constexpr size_t kTurnBytes = 1 << 20;

constexpr Duration kTableCatchesUp = std::chrono::milliseconds(20);
constexpr Duration kFlushAgain = std::chrono::seconds(1);

constexpr uint64_t kHashFactor = 0x9e3779b97f4a7c15;

uint64_t mix(uint64_t hash, uint64_t word) {
  hash = (hash ^ word) * kHashFactor;
  return hash ^ (hash >> 32);
}

uint64_t mix(uint64_t hash, std::string_view bytes) {
  hash = mix(hash, bytes.size());
  for (size_t at = 0; at < bytes.size(); at += sizeof(uint64_t)) {
    uint64_t word = 0;
    std::memcpy(&word, bytes.data() + at, std::min(sizeof word, bytes.size() - at));
    hash = mix(hash, word);
  }
  return hash;
}

uint64_t mix(uint64_t hash, const Batch& batch) {
  for (const auto& [key, value] : batch.changes()) {
    hash = mix(hash, key);
    hash = value ? mix(hash, *value) : mix(hash, ~uint64_t{0});
  }
  return hash;
}

}  // namespace

void Replica::State::apply_committed() {
  if (applying_later || reading_log || installing || applied.index >= core->commit()) return;
  if (!applies()) return;
  if (!table.keeps_up()) {
    flush_wanted = true;
    trim();
    return apply_later(kTableCatchesUp);
  }
  size_t entries_left = kTurnEntries;
  size_t bytes_left = kTurnBytes;
  const LogIndex before = applied.index;
  while (applied.index < core->commit()) {
    if (entries_left == 0 || bytes_left == 0) {
      apply_later();
      break;
    }
    const LogIndex from = applied.index + 1;
    const auto entries = core->entries(from, bytes_left);
    if (!entries) {
      apply_from_disk();
      break;
    }
    for (const auto& entry : *entries) {
      if (entry->index > core->commit() || entries_left == 0) break;
      --entries_left;
      bytes_left -= std::min(bytes_left, entry->body.size() + entry->client.size() + 1);
      if (!apply_one(*entry)) return;
    }
  }
  if (applied.index == before) return;
  core->applied(applied.index);
  trim();
  pump_again = true;
}

void Replica::State::apply_later(Duration pause) {
  applying_later = true;
  jobs.after(pause, guarded([](State& state) {
               state.applying_later = false;
               state.pump();
             }));
}

// Committed entries that memory no longer holds: after a start, mostly.
void Replica::State::apply_from_disk() {
  reading_log = true;
  auto read = std::make_shared<Result<LogEntries>>(LogEntries());
  log.run(
      [read, from = applied.index + 1](LogStore& store) { *read = store.read(from, kTurnBytes); },
      guarded([read](State& state) {
        if (state.running() && *read && state.applies()) state.apply_all(**read);
        state.reading_log = false;
        if (!state.running()) return state.close_when_idle();
        if (!*read) return state.fail(read->error());
        state.core->applied(state.applied.index);
        state.trim();
        state.pump();
      }));
}

// Whoever is told of an entry may propose, and so pump; `reading_log` keeps that from applying the
// next ones in between.
void Replica::State::apply_all(const LogEntries& entries) {
  for (const auto& entry : entries) {
    if (entry->index > core->commit() || !apply_one(*entry)) return;
  }
}

// False when the replica or its table failed, or it is gone.
bool Replica::State::apply_one(const LogEntry& entry) {
  DFS_ASSERT(entry.index == applied.index + 1);
  EntryEffect effect;
  auto outcome = apply_entry(entry, table, machine, replies, applied, effect);
  if (!outcome) {
    outcome.code() == Code::unsupported ? fail(outcome.error()) : table_failed(outcome.error());
    return false;
  }
  count_written(effect.bytes);
  if (entry.type == Type::ChangeMembers) applied_members(entry);
  const std::vector<Done> waiting = proposals.take(entry.index, entry.term);
  if (!effect.repeated) machine.applied(entry, *outcome);
  for (const Done& done : waiting) {
    done(outcome);
    if (!running()) return false;
  }
  if (entry.type == Type::ChangeMembers && watcher.members_changed) watcher.members_changed();
  if (entry.type == Type::BecomeLeader && running()) applied_leader(entry);
  if (running()) answer_follower_reads();
  return running() && !stalled;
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
  batch.put(std::string(kAppliedKey), encode(row));
  if (const auto written = table.write(batch); !written) return written.error();
  applied = row;
  for (const auto& [key, value] : batch.changes()) {
    effect.bytes += key.size() + (value ? value->size() : 0);
  }
  return outcome;
}

void Replica::State::applied_members(const LogEntry& entry) {
  auto changed = decode<ChangeMembers>(entry.body);
  DFS_ASSERT(changed.ok());  // the core refuses others
  members = std::move(*changed);
  members_log.emplace_back(entry.index, members);
  const LogIndex needed = source.needs_log_after().value_or(entry.index);
  while (members_log.size() > 1 && members_log[1].first <= needed) members_log.pop_front();
  copy_members();
}

// The first entry of its own term: all that was committed before has been applied.
void Replica::State::applied_leader(const LogEntry& entry) {
  if (core->role() != raft::Role::leader || entry.term != core->term()) return;
  leading_term = entry.term;
  fresh_after.reset();
  bus.log(Level::info, "leading", {{"term", entry.term}, {"applied", entry.index}});
  if (watcher.leading) watcher.leading();
}

// Nothing when that was too long ago.
std::optional<ChangeMembers> Replica::State::members_after(LogIndex index) const {
  for (auto known = members_log.rbegin(); known != members_log.rend(); ++known) {
    if (known->first <= index) return known->second;
  }
  return std::nullopt;
}

// The table must not need what the log forgets; so it is flushed first.
void Replica::State::trim() {
  const bool due = log.facts().bytes > trim_at || flush_wanted || table_full ||
                   applied.index - flushed_to >= settings.flush_entries;
  if (!due || flushing || installing || fetch_ended || stalled || now() < flush_after) return;
  flushing = true;
  auto outcome = std::make_shared<Result<void>>();
  jobs.run(
      [outcome, &table = table] { *outcome = table.flush(); },
      guarded([outcome, index = applied.index](State& state) { state.flushed(*outcome, index); }));
}

void Replica::State::flushed(Result<void> outcome, LogIndex index) {
  flushing = false;
  if (!running()) return close_when_idle();
  const bool was_full = std::exchange(table_full, outcome.code() == Code::no_space);
  if (table_full != was_full) tell_room();
  if (table_full) {
    // What is not flushed stays in the log.
    if (!was_full) bus.log(Level::error, "no space for the table", {{"why", outcome.error().text}});
    measure_space();
    cut_log();
    flush_after = now() + kFlushAgain;
    jobs.after(kFlushAgain, guarded([](State& state) {
                 if (state.running()) state.trim();
               }));
    return pump();
  }
  if (!outcome) {
    table_failed(outcome.error());
    return pump();
  }
  flush_wanted = false;
  flushed_to = index;
  if (log.facts().bytes <= trim_at) return pump();
  cut_log();
}

void Replica::State::cut_log() {
  const LogIndex from = std::min(flushed_to + 1, log_needed_from());
  auto dropped = std::make_shared<Result<void>>();
  log.run([dropped, from](LogStore& store) { *dropped = store.drop_before(from); },
          guarded([dropped](State& state) {
            if (!state.running()) return state.close_when_idle();
            if (!*dropped) return state.fail(dropped->error());
            const LogQueue::Facts& facts = state.log.facts();
            state.core->compacted(facts.first);
            const uint64_t kept = state.log_kept;
            state.trim_at = std::max(kept, facts.bytes + kept / 2);
            state.pump();
          }));
}

}  // namespace dfs
