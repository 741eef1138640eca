// A leader computes the rows of the next entry while the disks sync it (README.md).
#pragma once

#include "actors/replica/state_machine.h"

namespace dfs {

// A machine that can compute a command before its commit.
class PreparingMachine : public StateMachine {
 public:
  // True if the machine hides all effects of apply() until the replica calls applied().
  virtual bool can_prepare(Type type) const = 0;
  // The machine drops these effects, because the replica will not use that result.
  virtual void forget_prepared() = 0;
};

// Stands in front of a machine, and keeps its result for one entry.
class Preparation : public StateMachine {
 public:
  explicit Preparation(StateMachine& machine)
      : machine_(machine), preparing_(dynamic_cast<PreparingMachine*>(&machine)) {}

  bool wants(const Command& command) const;
  // The table must have the state just before `command`. It does not change.
  void prepare(const Command& command, Table& table);
  void forget();

  bool knows(Type type) const override { return machine_.knows(type); }
  Outcome apply(const Command& command, Table& table, Batch& batch) override;

 private:
  // An index and a term name one entry, and all entries before it.
  bool has_tried(const Command& command) const {
    return command.index == index_ && command.term == term_;
  }

  StateMachine& machine_;
  PreparingMachine* const preparing_;  // the same machine, or null
  LogIndex index_ = 0;
  uint64_t term_ = 0;
  std::optional<Outcome> outcome_;
  Batch rows_;
};

}  // namespace dfs
