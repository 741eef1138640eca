// Which objects the vault has, and which ones wait for it (../vault.md). The queue follows from the
// rows of objects that a command has changed. So no operation has code for it.
#pragma once

#include <optional>

#include "actors/monitor/rows/vault_rows.h"

namespace dfs {

// One command's changes of the SavedRows. It keeps the queue and the counts of `vault` in step with
// them. The caller stores `vault`.
class VaultLedger {
 public:
  VaultLedger(PendingRows& rows, VaultRow& vault) : rows_(rows), vault_(vault) {}

  Result<std::optional<SavedRow>> find(ObjectId id) { return rows_.get<SavedRow>(keys::saved(id)); }
  // Without a row, it erases the former one. An object outside of the queue needs no predecessors.
  Result<void> store(ObjectId id, const std::optional<SavedRow>& row);
  // The same for a row that the bucket has not proven. The predecessors stay.
  Result<void> presume(ObjectId id, const std::optional<SavedRow>& row);

  // Decides whether points need a live object from now on. `is_old`: the ledger has not seen all
  // its uses, so any snapshot may have it.
  Result<void> judge(ObjectId id, const ObjectRow& object, bool is_old);
  Result<void> bury(ObjectId id, LogIndex died);  // later points do not need it
  Result<bool> has_snapshot_since(LogIndex index);

  // Follows the changed rows of objects. `before` and `now` are null where the object did not live.
  Result<void> follow(ObjectId id, const ObjectRow* before, const ObjectRow* now);

 private:
  Result<const LeftOutRow*> left_out();
  Result<bool> is_left_out(const ObjectRow& object);
  void count(const SavedRow& row, int sign);
  void count(const ObjectRow& object, int sign);

  PendingRows& rows_;
  VaultRow& vault_;
  std::optional<LeftOutRow> left_out_;
};

// Once for each command, after the tallies. Without a vault it writes nothing.
Result<void> follow_for_vault(PendingRows& rows, uint32_t level);

}  // namespace dfs
