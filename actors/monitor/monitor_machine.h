// The state machine of the heads: hands each committed command to its operation and tells its owner
// what came of it (operation_table.cc). Users and locks are in the same log and table, with a
// machine of their own (../lock/lock_machine.h).
#pragma once

#include <functional>
#include <optional>
#include <vector>

#include "actors/archive/checker.h"
#include "actors/lock/lock_machine.h"
#include "actors/monitor/cluster/settings.h"
#include "actors/monitor/content/joined_pack.h"
#include "actors/monitor/rows/cluster_view.h"
#include "actors/monitor/rows/lease_guard.h"
#include "actors/monitor/tree/ways.h"
#include "actors/replica/preparation.h"
#include "actors/replica/section.h"
#include "messages/events.h"

namespace dfs {

class JoinedEntry;
struct JoinedChange;
struct OperationRow;

class MonitorMachine : public PreparingMachine {
 public:
  // `table` is the one the Replica writes to.
  explicit MonitorMachine(Table& table);

  bool knows(Type type) const override;
  uint32_t level_of(Type type) const override;
  Outcome apply(const Command& command, Table& table, Batch& batch) override;
  void applied(const Command& command, const Outcome& outcome) override;
  Result<void> loaded(Table& table) override;
  bool can_prepare(Type type) const override;
  void forget_prepared() override;

  // The map as the rows have it now.
  const ClusterView& cluster() const { return cluster_; }
  // Known in the table as it is now.
  Ways& ways() { return ways_; }
  const TreeLeases& leases() const { return leases_; }
  lock::LockMachine& lock() { return lock_; }
  Table& lock_rows() { return lock_rows_; }

  // Called for each command that was applied with success, and for each of its joined changes.
  struct Change {
    const Command& command;
    const std::vector<Event>& events;
    bool map_changed;  // its epoch grew
  };
  using Listener = std::function<void(const Change& change)>;
  void listen(Listener listener) { listener_ = std::move(listener); }
  // Called for each command that was refused because of leases.
  std::function<void(const std::vector<LeaseConflict>& conflicts)> on_conflicts;

 private:
  struct JoinedPart {
    Command command;
    std::vector<Event> events;
  };

  Outcome apply_for_lock(const Command& command, Batch& batch);
  Outcome apply_row(const OperationRow& row, const Command& command, Table& table, Batch& batch);
  Outcome apply_guarded(const OperationRow& row, const Command& command, Table& table,
                        Batch& batch);
  Outcome apply_change(const OperationRow* row, const Command& command, Table& table, Batch& batch);
  Outcome apply_part(const OperationRow* row, const Command& command, JoinedChange change,
                     JoinedEntry& entry);
  Outcome apply_joined(const Command& command, Table& table, Batch& batch);
  Result<void> load_cluster(Table& table);

  Table& table_;
  Section lock_rows_;
  lock::LockMachine lock_;
  ClusterView cluster_;
  Ways ways_;
  DecodedRows decoded_;
  TreeLeases leases_;
  Batch leases_changed_;                  // by the command that was applied last
  std::vector<LeaseConflict> conflicts_;  // likewise
  bool cluster_changed_ = false;          // by what was applied since cluster_ was loaded
  std::vector<std::pair<GroupId, std::string>> groups_changed_;  // likewise; their rows
  std::vector<Event> events_;       // of the command that was applied last
  std::vector<JoinedPart> joined_;  // likewise: those of its joined changes that were applied
  uint32_t joined_events_ = 0;      // of those
  std::optional<JoinedPack> joined_pack_;  // while its entry is applied
  Listener listener_;
};

// What the archive needs to replay the log of a monitor with these settings.
archive::Machinery machinery_of(const MonitorSettings& settings);

}  // namespace dfs
