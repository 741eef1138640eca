#include "actors/replica/recovery.h"

#include <algorithm>

#include "actors/replica/install_marker.h"

namespace dfs {

namespace {

Result<std::shared_ptr<LogStore>> recover(Disk& disk, Table& table, LogStoreSettings settings,
                                          const std::string& snapshots) {
  const std::string beside = settings.directory + ".snapshots";
  auto log = LogStore::open(disk, std::move(settings));
  if (!log) return log.error();
  // Earlier versions kept snapshots beside the directory, where this process may have no rights.
  if (const auto there = disk.list(beside); there) {
    DFS_CHECK(finish_install(disk, table, **log, beside));
    (void)disk.remove_tree(beside);
  }
  DFS_CHECK(finish_install(disk, table, **log, snapshots));
  DFS_CHECK(disk.remove_tree(snapshots));
  DFS_CHECK(disk.make_directories(snapshots));
  return std::shared_ptr<LogStore>(std::move(*log));
}

}  // namespace

void ReplicaOpening::open(bool founder) {
  using Recovered = Result<std::shared_ptr<LogStore>>;
  auto store = std::make_shared<Recovered>(std::shared_ptr<LogStore>());
  const LogStoreSettings log_settings{tools_.settings.directory, tools_.settings.segment_bytes,
                                      tools_.bus.random()};
  auto copy = std::make_shared<std::optional<MembersCopy>>();
  auto committed = std::make_shared<std::optional<CommittedEntry>>();
  tools_.jobs.run(
      [store, log_settings, copy, committed, copies = tools_.settings.starts_without_table,
       &disk = tools_.disk, &table = tools_.table, snapshots = tools_.snapshots] {
        *store = recover(disk, table, log_settings, snapshots);
        if (copies) *copy = read_members_copy(disk, log_settings.directory);
        *committed = read_commit_hint(disk, log_settings.directory);
      },
      [this, store, founder, copy, committed] {
        if (!*store) return done_(store->error());
        committed_ = *committed;
        recovered(std::move(**store), founder, *copy);
      });
}

void ReplicaOpening::recovered(std::shared_ptr<LogStore> store, bool founder,
                               const std::optional<MembersCopy>& copy) {
  if (auto loaded = applied_.load(); !loaded) {
    if (!tools_.table.damage() || !go_on_without_table(*store, copy)) {
      return done_(std::move(loaded));
    }
    health_.start_stalled();
    return start_core(std::move(store));
  }
  if (auto checked = check_log(*store); !checked) return done_(std::move(checked));
  if (store->torn_bytes() > 0) {
    tools_.bus.log(Level::warn, "torn end of the log cut",
                   {{"bytes", store->torn_bytes()}, {"last", store->last()}});
  }
  if (founder && store->last() == 0 && applied_.index() == 0) return found(std::move(store));
  start_core(std::move(store));
}

// At a start with a table that cannot be read. Returns false if no other member can help.
bool ReplicaOpening::go_on_without_table(const LogStore& store,
                                         const std::optional<MembersCopy>& copy) {
  if (!copy || copy->index > store.last()) return false;
  const std::vector<Member>& all = copy->members.members;
  const auto can_help = [&](const Member& member) {
    return member.id != seat_.id() && member.standing != Standing::learner;
  };
  if (std::none_of(all.begin(), all.end(), can_help)) return false;
  const raft::Log entries(store.base(), store.base_term(), store.terms(), store.last());
  AppliedRow row;
  row.index = std::max(copy->index, store.base());
  row.term = entries.term_at(row.index).value_or(0);
  applied_.start_with(row, copy->members);
  return true;
}

// An entry is applied only when the log has it on stable storage, and cut from the log only when
// the table has it there. Anything else means that one of the two is not the other's.
Result<void> ReplicaOpening::check_log(const LogStore& store) const {
  const std::string both = "the table has entries up to " + std::to_string(applied_.index()) +
                           ", but the log in " + tools_.settings.directory;
  const std::string advice = "; restore log and table from the same copy";
  if (applied_.index() > store.last() || applied_.index() < store.base()) {
    return {Code::corrupt, both + " holds " + std::to_string(store.first()) + " to " +
                               std::to_string(store.last()) + advice};
  }
  const raft::Log log(store.base(), store.base_term(), store.terms(), store.last());
  if (applied_.index() > 0 && log.term_at(applied_.index()) != applied_.row().term) {
    return {Code::corrupt, both + " has another entry there" + advice};
  }
  return {};
}

// The group begins with the entry that says who belongs to it.
void ReplicaOpening::found(std::shared_ptr<LogStore> store) {
  LogEntry entry;
  entry.index = 1;
  entry.term = 1;
  entry.time_ms = tools_.bus.wall_ms();
  entry.type = ChangeMembers::kType;
  entry.body = encode(ChangeMembers{{seat_.as_voter()}, seat_.id(), tools_.settings.level});
  auto outcome = std::make_shared<Result<void>>();
  tools_.jobs.run(
      [outcome, store, entry = std::make_shared<const LogEntry>(std::move(entry))] {
        *outcome = store->save_state({1, 0});
        if (*outcome) *outcome = store->append({entry});
      },
      [this, outcome, store] {
        if (!*outcome) return done_(*outcome);
        start_core(store);
      });
}

void ReplicaOpening::start_core(std::shared_ptr<LogStore> store) {
  raft::Settings core_settings;
  core_settings.id = seat_.id();
  core_settings.group = seat_.group();
  core_settings.seed = tools_.bus.random();
  core_settings.heartbeat = tools_.settings.heartbeat;
  core_settings.election_min = tools_.settings.election_min;
  core_settings.election_max = tools_.settings.election_max;
  core_settings.clock_drift_max = tools_.settings.clock_drift_max;
  core_settings.unstable_bytes_max = tools_.settings.unsaved_bytes_max;
  core_settings.standby_delay = tools_.settings.standby_delay;
  core_settings.fetch_bytes_max = core_settings.flying_bytes_max / 2;
  core_settings.level = tools_.settings.level;
  raft::Start start;
  start.hard = store->state();
  start.base = store->base();
  start.base_term = store->base_term();
  start.runs = store->terms();
  start.last = store->last();
  start.time_ms = std::max(applied_.row().time_ms, store->last_time_ms());
  left_off_ms_ = start.time_ms;
  opened_at_ = seat_.now();
  start.applied = applied_.index();
  const raft::Log log(start.base, start.base_term, start.runs, start.last);
  if (committed_ && committed_->index <= start.last && committed_->index > start.applied &&
      log.term_at(committed_->index) == committed_->term) {
    start.committed = committed_->index;
  }
  start.members = applied_.members();
  start.changes = store->changes_after(applied_.index());
  seat_.use(std::make_unique<raft::Raft>(std::move(core_settings), std::move(start), seat_.now()));
  seat_.tell_clock();
  tools_.log.use(std::move(store));
  done_(load_machine());
}

// If the state machine finds the table damaged, the member waits for that of another voter.
Result<void> ReplicaOpening::load_machine() {
  if (health_.stalled()) return {};
  Result<void> loaded = tools_.machine.loaded(tools_.table);
  if (loaded || !tools_.table.damage() || !seat_.others_vote()) return loaded;
  health_.start_stalled();
  return {};
}

}  // namespace dfs
