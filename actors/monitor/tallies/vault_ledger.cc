#include "actors/monitor/tallies/vault_ledger.h"

#include "actors/monitor/rows/object_kinds.h"
#include "actors/monitor/rows/tally_rows.h"
#include "actors/monitor/tallies/predecessors.h"
#include "messages/feature_levels.h"

namespace dfs {

namespace {

bool has_blocks(std::string_view key) {
  return read_u64(key, 1) < kSmallObjectBit;
}

// A cluster from the past gives the number of this object to one with another time or other bytes.
uint64_t stamp_of(const ObjectRow& object) {
  return std::max<uint64_t>(static_cast<uint64_t>(object.created_ms) << 32 | object.crc32c, 1);
}

Result<std::vector<ChangedObject>> changed_objects(const PendingRows& rows) {
  std::vector<ChangedObject> changes;
  Result<void> decoded;
  const auto live = [&](const std::optional<std::string>& value) -> std::optional<ObjectRow> {
    if (!value) return std::nullopt;
    Result<ObjectRow> row = decode<ObjectRow>(*value);
    if (!row) decoded = row.error();
    if (!row || !row->has_own_bytes()) return std::nullopt;
    return std::move(*row);
  };
  rows.visit_changes(keys::kObject, [&](auto& key, auto& before, auto& now) {
    if (has_blocks(key)) changes.push_back({read_u64(key, 1), live(before), live(now)});
  });
  DFS_CHECK(decoded);
  return changes;
}

}  // namespace

void VaultLedger::count(const SavedRow& row, int sign) {
  if (row.is_whole()) vault_.whole.add(row.size, sign);
  if (row.queued != 0) vault_.queued.add(row.send_until() - row.sent, sign);
}

void VaultLedger::count(const ObjectRow& object, int sign) {
  if (object.absence == Absence::in_vault) vault_.away.add(object.size, sign);
  // A new vault has not counted what the restore from the former one has lost.
  const bool is_counted = sign > 0 || (vault_.lost.objects > 0 && vault_.lost.bytes >= object.size);
  if (object.absence == Absence::lost && is_counted) vault_.lost.add(object.size, sign);
}

Result<void> VaultLedger::store(ObjectId id, const std::optional<SavedRow>& row) {
  if (!row || row->queued == 0) DFS_CHECK(release_predecessors(rows_, id));
  return presume(id, row);
}

Result<void> VaultLedger::presume(ObjectId id, const std::optional<SavedRow>& row) {
  DFS_VALUE(const auto before, find(id));
  const LogIndex was_queued = before ? before->queued : 0;
  const LogIndex queued = row ? row->queued : 0;
  if (was_queued != queued && was_queued != 0) rows_.erase(keys::queued_for_vault(was_queued, id));
  if (was_queued != queued && queued != 0) rows_.put(keys::queued_for_vault(queued, id), MarkRow());
  if (before) count(*before, -1);
  if (row) count(*row, 1);
  row ? rows_.put(keys::saved(id), *row) : rows_.erase(keys::saved(id));
  return {};
}

Result<const LeftOutRow*> VaultLedger::left_out() {
  if (!left_out_) {
    DFS_VALUE(auto row, rows_.get<LeftOutRow>(keys::kVaultLeftOut));
    left_out_ = row ? std::move(*row) : LeftOutRow();
  }
  return &*left_out_;
}

Result<bool> VaultLedger::is_left_out(const ObjectRow& object) {
  DFS_VALUE(const LeftOutRow* const row, left_out());
  if (row->pools.empty() || object.groups.empty()) return false;
  DFS_VALUE(const PoolId pool, meant_pool(rows_, object.groups.front()));
  return std::ranges::contains(row->pools, pool);
}

Result<bool> VaultLedger::has_snapshot_since(LogIndex index) {
  bool any = false;
  DFS_CHECK(rows_.scan(keys::snapshot(index), after_prefix(std::string(1, keys::kSnapshot)),
                       [&](auto, auto) {
                         any = true;
                         return false;
                       }));
  return any;
}

// No row tells which snapshot has an object. So each one counts that was made while it had a use.
Result<void> VaultLedger::judge(ObjectId id, const ObjectRow& object, bool is_old) {
  DFS_VALUE(const auto found, find(id));
  SavedRow row =
      found.value_or(SavedRow{.size = object.size, .stamp = vault_.stamps ? stamp_of(object) : 0});
  if (row.is_whole() || object.absence != Absence::none) return {};
  DFS_VALUE(const bool is_out, is_left_out(object));
  DFS_VALUE(const auto pack, rows_.get<PackRow>(keys::pack(id)));
  const bool is_used = object.uses > 0 || pack || vault_.history;
  if (!row.kept && (is_old || (!is_used && row.queued != 0))) {
    DFS_VALUE(row.kept, has_snapshot_since(is_old ? 0 : row.queued));
  }
  if (!is_out && (is_used || row.kept)) {
    row.unwanted = 0;
    if (row.queued == 0) row.queued = rows_.index();
  } else if (row.queued == 0 || row.unwanted != 0) {
    return {};
  } else {
    row.unwanted = rows_.index();
  }
  return store(id, row);
}

Result<void> VaultLedger::bury(ObjectId id, LogIndex died) {
  DFS_CHECK(release_predecessors(rows_, id));
  DFS_VALUE(auto row, find(id));
  if (!row) return {};
  row->died = died;
  if (row->unwanted == 0) row->unwanted = row->died;
  return store(id, row);
}

Result<void> VaultLedger::follow(ObjectId id, const ObjectRow* before, const ObjectRow* now) {
  if (before != nullptr) count(*before, -1);
  if (now != nullptr) count(*now, 1);
  const bool has_come = before != nullptr && now != nullptr && before->absence != Absence::none &&
                        now->absence == Absence::none;
  if (has_come) DFS_CHECK(release_predecessors(rows_, id));
  if (vault_.role != VaultRole::writer) return {};
  if (now == nullptr) return before != nullptr ? bury(id, rows_.index()) : Result<void>();
  // Older snapshots may have the content of a successor.
  if (before == nullptr) return judge(id, *now, now->stands_for != 0);
  if (before->groups != now->groups) {
    DFS_VALUE(const bool was_out, is_left_out(*before));
    return judge(id, *now, was_out);
  }
  return (before->uses == 0) == (now->uses == 0) ? Result<void>() : judge(id, *now, false);
}

Result<void> follow_for_vault(PendingRows& rows, uint32_t level) {
  bool has_objects = false;
  bool has_new_snapshot = false;
  rows.visit_changes(keys::kObject, [&](auto& key, auto&, auto&) {
    has_objects = has_objects || has_blocks(key);
  });
  rows.visit_changes(keys::kSnapshot, [&](auto&, auto& before, auto&) {
    has_new_snapshot = has_new_snapshot || !before;
  });
  std::vector<ObjectId> gone;
  if (level >= kSafeDefaultsLevel) gone = gone_from_heads(rows);
  if (!has_objects && !has_new_snapshot && gone.empty()) return {};
  DFS_VALUE(auto vault, vault_of(rows));
  if (!vault) return {};
  const std::string unchanged = encode_row(*vault);
  VaultLedger ledger(rows, *vault);
  DFS_VALUE(const std::vector<ChangedObject> changes, changed_objects(rows));
  std::set<ObjectId> with_predecessors;
  if (level >= kSafeDefaultsLevel && vault->role == VaultRole::writer) {
    DFS_VALUE(with_predecessors, note_predecessors(rows, changes, vault->point));
  }
  DFS_CHECK(forget_file_ranges(rows, gone));
  for (const ChangedObject& each : changes) {
    DFS_CHECK(ledger.follow(each.id, each.before ? &*each.before : nullptr,
                            each.now ? &*each.now : nullptr));
  }
  for (const ObjectId id : with_predecessors) {
    DFS_VALUE(const auto saved, ledger.find(id));
    if (!saved) DFS_CHECK(release_predecessors(rows, id));  // the vault does not want it
  }
  // The snapshot may have objects whose use a late index has not passed on.
  if (has_new_snapshot) {
    DFS_VALUE(const auto totals, rows.get<TotalsRow>(keys::kTotals));
    if (totals && totals->has_late_indexes) vault->walk_from = 1;
  }
  if (encode_row(*vault) != unchanged) rows.put(keys::kVault, *vault);
  return {};
}

}  // namespace dfs
