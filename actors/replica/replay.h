// Applies log entries to a table that no replica uses: for a restore, and to check a backup.
#pragma once

#include <functional>
#include <memory>

#include "actors/replica/replica.h"
#include "actors/replica/replies.h"

namespace dfs {

struct EntryEffect {
  bool repeated = false;     // the entry repeats a request, and the machine has not seen it
  uint64_t bytes = 0;        // of the rows that it wrote
  Milestone milestone = {};  // if the entry is one
};

// One entry becomes one batch of rows. A replica and a Replay both use it, so their hashes agree.
Result<Outcome> apply_entry(const LogEntry& entry, Table& table, StateMachine& machine,
                            Replies& replies, AppliedRow& applied, EntryEffect& effect);

using MakeMachine = std::function<std::unique_ptr<StateMachine>(Table&)>;

// All calls block, and belong on the pool.
class Replay {
 public:
  Replay(std::shared_ptr<Table> table, const MakeMachine& make, const ReplicaSettings& settings);

  Result<void> load();  // at first, and after the table was replaced
  Table& table() { return *table_; }
  const AppliedRow& applied() const { return applied_; }
  Result<ChangeMembers> members();

  // Leaves out the entries that the table has. `conflict` if entries are missing before the others.
  Result<void> apply(const LogEntries& entries);
  // Applies an entry that no log has, at any later index. The machine's refusal is an error.
  Result<void> impose(const LogEntry& entry);

 private:
  Result<Outcome> apply_one(const LogEntry& entry);

  const std::shared_ptr<Table> table_;
  const std::unique_ptr<StateMachine> machine_;
  Replies replies_;
  AppliedRow applied_;
};

}  // namespace dfs
