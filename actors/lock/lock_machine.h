// The lock actor's part of the replicated state machine: hands each of its commands to its
// operation (command_table.h) and tells its owner what came of it. The table that it gets has its
// rows alone.
#pragma once

#include <functional>
#include <vector>

#include "actors/accounts/machine/actor_name.h"
#include "actors/lock/lock_operations.h"
#include "actors/replica/state_machine.h"
#include "messages/events.h"

namespace dfs::lock {

class LockMachine : public StateMachine {
 public:
  bool knows(Type type) const override;
  uint32_t level_of(Type type) const override;
  Outcome apply(const Command& command, Table& table, Batch& batch) override;
  void applied(const Command& command, const Outcome& outcome) override;
  Result<void> loaded(Table& table) override;

  // There are users.
  bool founded() const { return founded_; }
  // Nothing more is to come from a lock actor with a log of its own.
  bool has_taken_over() const { return taken_over_; }
  // Of what the log entry at `index` makes; see NumbersRow.
  LogIndex number_of(LogIndex index) const { return index + ahead_; }
  void set_voters(uint32_t voters) { voters_ = voters; }

  // Called for each command that was applied with success.
  struct Change {
    const Command& command;
    const std::vector<Event>& events;
    bool tickets_changed;  // the keys, or what was revoked
  };
  using Listener = std::function<void(const Change& change)>;
  void listen(Listener listener) { listener_ = std::move(listener); }

  const LockTable& locks() const { return locks_; }
  // The locks of a user get another name, as a part of the command that is being applied.
  void rename_user(const std::string& former, const std::string& name, Batch& batch);
  // Called for each command about locks, whatever came of it.
  using LockListener = std::function<void(const Command& command, const LockWork& work)>;
  void listen_to_locks(LockListener listener) { lock_listener_ = std::move(listener); }

 private:
  Outcome apply_numbered(const Command& command, Table& table, Batch& batch);
  Outcome apply_to_locks(const Command& command, Table& table, Batch& batch);

  LockTable locks_;
  LockWork lock_work_;  // of the command that was applied last
  LockListener lock_listener_;
  uint32_t voters_ = 1;  // of the heads
  LogIndex ahead_ = 0;   // NumbersRow
  bool taken_over_ = false;
  Table* changed_basis_ = nullptr;  // where all is to be loaded from, after the last command
  bool founded_ = false;
  bool tickets_changed_ = false;  // by the command that was applied last
  std::vector<Event> events_;     // of it
  Listener listener_;
};

}  // namespace dfs::lock
