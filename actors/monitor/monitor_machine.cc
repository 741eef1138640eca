#include "actors/monitor/monitor_machine.h"

#include <utility>

#include "actors/accounts/machine/role_stamps.h"
#include "actors/accounts/machine/rows.h"
#include "actors/monitor/joined_entry.h"
#include "actors/monitor/monitor.h"
#include "actors/monitor/mounts/renamed_users.h"
#include "actors/monitor/operation_table.h"
#include "actors/monitor/tree/anchors.h"
#include "actors/monitor/tree/former_homes.h"
#include "actors/monitor/tree/policy_principals.h"
#include "actors/monitor/tree/versioned_rows.h"
#include "actors/replica/perform.h"
#include "messages/doors/joined.h"
#include "messages/doors/principals.h"

namespace dfs {

namespace {

bool is_of_cluster(std::string_view key) {
  return key == keys::cluster() || key == keys::heads() || key == keys::rebuild() ||
         key[0] == keys::kNode || key[0] == keys::kPool || key == keys::kMaintenance ||
         key.starts_with(keys::kServers);
}

bool makes_token(Type type) {
  return type == Type::IssueToken || type == Type::IssueAccessKey || type == Type::IssueShare;
}

template <auto Operation>
Outcome apply_to_pack(const Command& command, VersionedRows& rows, Batch& batch,
                      std::vector<Event>& events) {
  return perform<VersionedRows, CommitPack>(Operation, command, rows, batch, events);
}

// What comes before or after the joined changes that have a pack.
template <auto Operation>
constexpr OperationRow kPackStep{.apply = apply_to_pack<Operation>};

}  // namespace

archive::Machinery machinery_of(const MonitorSettings& settings) {
  ReplicaSettings replica = settings.replica;
  replica.directory = settings.directory;
  return {[](Table& table) { return std::make_unique<MonitorMachine>(table); }, replica,
          settings.directory + "/snapshots"};
}

MonitorMachine::MonitorMachine(Table& table) : table_(table), lock_rows_(table, kLockRows) {}

Result<bool> knows_users(Table& table) {
  const auto numbers = Section(table, kLockRows).get(lock::keys::numbers());
  if (!numbers) return numbers.error();
  return numbers->has_value();
}

bool MonitorMachine::knows(Type type) const {
  return entry_row(type) != nullptr || type == Type::JoinChanges || lock_.knows(type);
}

uint32_t MonitorMachine::level_of(Type type) const {
  if (lock_.knows(type)) return lock_.level_of(type);
  if (const OperationRow* const row = entry_row(type)) return row->level;
  const OperationRow* const row = request_row(type);
  return row != nullptr ? row->level : 0;
}

Outcome MonitorMachine::apply_for_lock(const Command& command, Batch& batch) {
  lock_.set_voters(cluster_.voters());
  Batch changes;
  Outcome outcome = lock_.apply(command, lock_rows_, changes);
  Result<void> kept;
  if (cluster_.level() >= kServersLevel) kept = keep_former_names(table_, changes, batch);
  if (cluster_.level() >= kFencingLevel) {
    if (kept && makes_token(command.type)) kept = anchor_new_sessions(table_, changes);
    if (kept) kept = lock::stamp_ended_roles(lock_rows_, command.index, changes);
    if (kept) kept = follow_renamed_users(table_, lock_, changes, batch);
  }
  if (!kept) return {Type::Error, encode(ErrorReply::of(kept.error())), kept.error()};
  lock_rows_.add(changes, batch);
  return outcome;
}

Outcome MonitorMachine::apply_row(const OperationRow& row, const Command& command, Table& table,
                                  Batch& batch) {
  VersionedRows rows(table, command, cluster_.voters(), &lock_, cluster_.level(), &leases_);
  if (!joined_.empty()) rows.follow_changes(joined_events_);
  if (joined_pack_) rows.set_joined_pack(&*joined_pack_);
  rows.keep_decoded(decoded_);
  return row.apply(command, rows, batch, events_);
}

// A command that meets a lease changes nothing. Its own error does not count either, because the
// holder may have queued the changes that would avoid it.
Outcome MonitorMachine::apply_guarded(const OperationRow& row, const Command& command, Table& table,
                                      Batch& batch) {
  LeaseGuard guard(table, leases_);
  if (row.serve == nullptr) guard.heed_only_changes();
  Batch changes;
  Outcome outcome = apply_row(row, command, guard, changes);
  if (outcome.broken) return outcome;
  if (const Result<void> noted = guard.note_changes(changes); !noted) {
    return {Type::Error, encode(ErrorReply::of(noted.error())), noted.error()};
  }
  conflicts_ = guard.conflicts();
  if (conflicts_.empty()) {
    batch.append(std::move(changes));
    return outcome;
  }
  events_.clear();
  outcome = refusal_of(lease_in_the_way());
  outcome.is_transient = true;
  return outcome;
}

Outcome MonitorMachine::apply_change(const OperationRow* row, const Command& command, Table& table,
                                     Batch& batch) {
  events_.clear();
  if (row == nullptr) return not_understood(command);
  const bool is_guarded =
      !leases_.empty() && (row->serve != nullptr || cluster_.level() >= kServersLevel);
  return is_guarded ? apply_guarded(*row, command, table, batch)
                    : apply_row(*row, command, table, batch);
}

// An error means that the entry has left the change out.
Outcome MonitorMachine::apply_part(const OperationRow* row, const Command& command,
                                   JoinedChange change, JoinedEntry& entry) {
  Command one{command.index,
              command.term,
              command.time_ms,
              change.type,
              std::move(change.request.bytes),
              command.client,
              command.request,
              change.trace,
              command.requester};
  Batch changes;
  Outcome outcome = apply_change(row, one, entry, changes);
  conflicts_.clear();  // such a change comes again alone, and recalls the lease then
  std::vector<Event> events = std::exchange(events_, {});
  if (outcome.type == Type::Error) return outcome;
  if (!entry.take(changes, events)) return refusal_of({Code::conflict, "it needs its own entry"});
  joined_.push_back({std::move(one), std::move(events)});
  joined_events_ = entry.events();
  return outcome;
}

Outcome MonitorMachine::apply_joined(const Command& command, Table& table, Batch& batch) {
  Result<JoinChanges> request = decode<JoinChanges>(command.body);
  if (!request) return refusal_of(request.error());
  std::vector<JoinedChange>& changes = request->changes;
  JoinedEntry entry(table);
  ChangesJoined reply{std::vector<JoinedReply>(changes.size())};
  if (changes.back().type == Type::CommitPack) {
    joined_pack_.emplace();
    Outcome opened = apply_part(&kPackStep<open_joined_pack>, command, changes.back(), entry);
    // Without their pack, the puts would store empty files.
    if (opened.type == Type::Error) return opened.broken ? opened : outcome_of(reply);
  }
  for (size_t i = 0; i < changes.size() - (joined_pack_ ? 1 : 0); ++i) {
    if (changes[i].type == Type::None) continue;
    const OperationRow* const row = entry_row(changes[i].type);
    Outcome outcome = apply_part(row, command, std::move(changes[i]), entry);
    if (outcome.broken) return outcome;
    if (outcome.type != Type::Error) reply.replies[i] = {outcome.type, {std::move(outcome.body)}};
  }
  if (joined_pack_) {
    Outcome closed = apply_part(&kPackStep<close_joined_pack>, command, changes.back(), entry);
    if (closed.type == Type::Error) return closed;
  }
  entry.finish(batch);
  return outcome_of(reply);
}

Outcome MonitorMachine::apply(const Command& command, Table& table, Batch& batch) {
  if (lock_.knows(command.type)) return apply_for_lock(command, batch);
  joined_.clear();
  const size_t before = batch.changes().size();
  Outcome outcome = command.type == Type::JoinChanges
                        ? apply_joined(command, table, batch)
                        : apply_change(entry_row(command.type), command, table, batch);
  joined_pack_.reset();
  for (size_t i = before; i < batch.changes().size(); ++i) {
    const auto& [key, value] = batch.changes()[i];
    if (key[0] == keys::kLease)
      value ? leases_changed_.put(key, *value) : leases_changed_.erase(key);
    cluster_changed_ = cluster_changed_ || is_of_cluster(key);
    if (key[0] == keys::kGroup && value) groups_changed_.emplace_back(read_u32(key, 1), *value);
  }
  return outcome;
}

// The lock machine changes its memory in apply().
bool MonitorMachine::can_prepare(Type type) const {
  return knows(type) && !lock_.knows(type);
}

void MonitorMachine::forget_prepared() {
  leases_changed_.clear();
  conflicts_.clear();
  cluster_changed_ = false;
  groups_changed_.clear();
  events_.clear();
  joined_.clear();
}

void MonitorMachine::applied(const Command& command, const Outcome& outcome) {
  if (lock_.knows(command.type)) return lock_.applied(command, outcome);
  const OperationRow* const operation = entry_row(command.type);
  if (operation == nullptr || !operation->has(kLeavesDirectories)) ways_.forget();
  const Result<void> noted = leases_.note(std::exchange(leases_changed_, {}));
  DFS_ASSERT(noted.ok());
  const std::vector<LeaseConflict> conflicts = std::exchange(conflicts_, {});
  if (!conflicts.empty() && on_conflicts) on_conflicts(conflicts);
  const Epoch epoch = cluster_.map().epoch;
  // A group may change with every commit; to load all of them each time would take too long.
  for (const auto& [group, value] : std::exchange(groups_changed_, {})) {
    const auto row = decode<GroupRow>(value);
    DFS_ASSERT(row.ok());
    if (!cluster_changed_) cluster_.set_group(group, *row);
  }
  if (cluster_changed_) {
    const Result<void> reloaded = load_cluster(table_);
    DFS_ASSERT(reloaded.ok());
  }
  if (outcome.type == Type::Error || !listener_) return;
  for (const JoinedPart& part : std::exchange(joined_, {})) {
    listener_(Change{part.command, part.events, false});
  }
  listener_(Change{command, events_, cluster_.map().epoch != epoch});
}

Result<void> MonitorMachine::loaded(Table& table) {
  DFS_CHECK(lock_.loaded(lock_rows_));
  leases_changed_.clear();
  DFS_CHECK(leases_.load(table));
  return load_cluster(table);
}

Result<void> MonitorMachine::load_cluster(Table& table) {
  ways_.forget();
  Rows rows(table);
  auto cluster = ClusterView::load(rows);
  if (!cluster) return cluster.error();
  cluster_ = std::move(*cluster);
  cluster_changed_ = false;
  groups_changed_.clear();
  return {};
}

}  // namespace dfs
