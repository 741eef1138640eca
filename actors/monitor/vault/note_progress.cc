// What the leader notes about the bucket. A new leader goes on from these rows.
#include "actors/monitor/rows/object_kinds.h"
#include "actors/monitor/tallies/vault_ledger.h"
#include "actors/monitor/vault/operations.h"

namespace dfs {

namespace {

constexpr size_t kPointRowsErasedAtOnce = 1024;

// Gives `change` the row of the vault, and stores it afterwards.
template <class Change>
Result<Done> change_vault(VersionedRows& rows, uint64_t token, Change change) {
  DFS_VALUE(VaultRow vault, require_vault(rows));
  DFS_VALUE(const auto settings, rows.require<VaultSettingsRow>(keys::kVaultSettings));
  if (settings.token != token) return Error{Code::conflict, "the cluster has another vault now"};
  DFS_CHECK(change(vault));
  rows.put(keys::kVault, vault);
  return Done{};
}

// The same for the ProofRow. It does nothing in vault format 1, which older heads apply too.
template <class Change>
Result<void> change_proof(VersionedRows& rows, const VaultRow& vault, Change change) {
  if (!vault.stamps) return {};
  DFS_VALUE(ProofRow proof, proof_of(rows));
  change(proof);
  rows.put(keys::kVaultProof, std::move(proof));
  return {};
}

Result<void> note_range(VersionedRows& rows, VaultLedger& ledger, const SentRange& range) {
  DFS_VALUE(auto row, ledger.find(range.object));
  if (!row || row->queued == 0 || row->sent != range.from) return {};
  row->sent = range.until;
  row->crc32c = range.crc32c;
  if (row->stamp != 0 && row->mend_until == 0)
    row->stored_bytes = range.until == 0 ? 0 : row->stored_bytes + range.stored_bytes;
  if (row->sent >= row->send_until()) {
    row = SavedRow{.size = row->size,
                   .sent = row->size,
                   .died = row->died,
                   .sent_ms = rows.time_ms(),
                   .stamp = row->stamp,
                   .stored_bytes = row->stored_bytes};
  }
  return ledger.store(range.object, row);
}

// A row stays while the bucket has a part of its object, because older points may need that.
Result<void> leave_queue(VaultLedger& ledger, ObjectId id, LogIndex point) {
  DFS_VALUE(auto row, ledger.find(id));
  if (!row || row->queued == 0 || row->unwanted == 0 || row->unwanted > point) return {};
  row->queued = 0;
  if (row->sent == 0 && row->mend_until == 0) row.reset();
  return ledger.store(id, row);
}

// The bad keys may also lie in the sent part of an object that is still under way.
Result<void> send_again(VersionedRows& rows, VaultLedger& ledger, const BadRange& range) {
  DFS_VALUE(auto row, ledger.find(range.object));
  if (!row || row->died != 0) return {};
  row->mend_until = row->is_whole() ? range.until : std::max(row->send_until(), range.until);
  row->sent = std::min(row->sent, range.from);
  row->kept = true;
  row->unwanted = 0;
  if (row->queued == 0) row->queued = rows.index();
  return ledger.store(range.object, row);
}

Result<void> correct_rows(VersionedRows& rows, VaultLedger& ledger, const NoteChecked& command,
                          LogIndex claimed) {
  for (const StoredSize& size : command.sizes) {
    DFS_VALUE(auto row, ledger.find(size.object));
    if (!row) continue;
    row->stored_bytes = size.bytes;
    DFS_CHECK(ledger.store(size.object, row));
  }
  for (const ObjectId id : command.dead) DFS_CHECK(ledger.bury(id, claimed));
  if (command.floor.index == 0) return {};
  DFS_VALUE(const auto oldest,
            rows.first_keys(std::string(keys::kOwnPoints), kPointRowsErasedAtOnce));
  for (const std::string& key : oldest) {
    if (keys::own_point_in(key) < command.floor) rows.erase<PointRow>(key);
  }
  return {};
}

}  // namespace

Result<Done> note_writer(VersionedRows& rows, const NoteWriter& command) {
  return change_vault(rows, command.token, [&](VaultRow& vault) -> Result<void> {
    if (command.replaced) {
      vault.role = VaultRole::replaced;
      rows.note("vault-taken-over", {});
      return change_proof(rows, vault, [&](ProofRow& proof) { proof.foreign = command.foreign; });
    }
    vault.claimed = command.writer != 0 ? rows.index() : 0;
    if (command.writer == 0)
      return change_proof(rows, vault, [&](ProofRow& proof) { proof.harmed = rows.index(); });
    DFS_CHECK(change_proof(rows, vault, [&](ProofRow& proof) {
      proof.overrules = false;
      const bool has_new_point = vault.point.index != 0 && proof.origin.continues != vault.point;
      if (command.writer != vault.writer && has_new_point)
        proof.origin = {kTimelineOfClaim, vault.point};
    }));
    DFS_VALUE(const ClusterRow cluster, rows.require<ClusterRow>(keys::cluster()));
    vault.must_check = vault.writer != 0;
    vault.writer = command.writer;
    vault.incarnation = cluster.incarnation;
    vault.revised = rows.index();
    rows.erase<ChainRow>(keys::kVaultChain);
    return {};
  });
}

Result<Done> begin_stamps(VersionedRows& rows, const BeginStamps& command) {
  return change_vault(rows, command.token, [&](VaultRow& vault) -> Result<void> {
    if (std::exchange(vault.stamps, true)) return {};
    DFS_VALUE(const VaultPoint last, last_possible_point(rows, vault));
    vault.revised = rows.index();
    rows.erase<ChainRow>(keys::kVaultChain);
    return change_proof(rows, vault, [&](ProofRow& proof) { proof.trusted = last; });
  });
}

Result<Done> walk_for_vault(VersionedRows& rows, const WalkForVault& command) {
  return change_vault(rows, command.token, [&](VaultRow& vault) -> Result<void> {
    if (vault.walk_from == 0) return {};
    std::vector<std::pair<ObjectId, std::string>> page;
    DFS_CHECK(rows.scan(keys::object(vault.walk_from), keys::object(kSmallObjectBit),
                        [&](std::string_view key, std::string_view value) {
                          page.emplace_back(read_u64(key, 1), value);
                          return page.size() < command.limit;
                        }));
    VaultLedger ledger(rows, vault);
    for (const auto& [id, value] : page) {
      DFS_VALUE(const ObjectRow object, decode<ObjectRow>(value));
      if (object.has_own_bytes()) DFS_CHECK(ledger.judge(id, object, true));
    }
    vault.walk_from = page.empty() || page.size() < command.limit ? 0 : page.back().first + 1;
    vault.revised = rows.index();
    return {};
  });
}

Result<Done> note_sent(VersionedRows& rows, const NoteSent& command) {
  return change_vault(rows, command.token, [&](VaultRow& vault) -> Result<void> {
    VaultLedger ledger(rows, vault);
    for (const SentRange& range : command.sent) DFS_CHECK(note_range(rows, ledger, range));
    for (const ObjectId id : command.needless) DFS_CHECK(leave_queue(ledger, id, command.point));
    return {};
  });
}

Result<Done> note_chain(VersionedRows& rows, const NoteChain& command) {
  return change_vault(rows, command.token, [&](const VaultRow& vault) -> Result<void> {
    const vault::Chain& added = command.added;
    DFS_VALUE(auto row, rows.get<ChainRow>(keys::kVaultChain));
    const bool follows = row && row->chain.end() == added.base;
    if (added.writer != vault.writer || (added.parts == 0 && !follows)) {
      return Error{Code::conflict, "the vault needs a new base of the table"};
    }
    if (added.parts != 0) {
      row = ChainRow{added};
    } else {
      row->chain.append(added);
    }
    rows.put(keys::kVaultChain, std::move(*row));
    return {};
  });
}

Result<Done> plan_point(VersionedRows& rows, const PlanPoint& command) {
  return change_vault(rows, command.token, [&](const VaultRow& vault) -> Result<void> {
    if (vault.role != VaultRole::writer || command.point.index < vault.revised)
      return Error{Code::expired, "the vault needs a later point"};
    rows.put(keys::own_point(command.point), PointRow{command.hash});
    return {};
  });
}

Result<Done> note_point(VersionedRows& rows, const NotePoint& command) {
  return change_vault(rows, command.token, [&](VaultRow& vault) -> Result<void> {
    vault.point = command.point;
    vault.unreadable = command.unreadable;
    const std::string key = keys::own_point(command.point);
    DFS_VALUE(const auto planned, rows.get<PointRow>(key));
    if (planned) rows.put(key, PointRow{planned->hash, command.stored_bytes});
    return {};
  });
}

Result<Done> note_rehearsed(VersionedRows& rows, const NoteRehearsed& command) {
  return change_vault(rows, command.token, [&](const VaultRow& vault) {
    return change_proof(rows, vault, [&](ProofRow& proof) {
      proof.rehearsed_ms = rows.time_ms();
      proof.rehearsal_failure = command.failure;
    });
  });
}

Result<Done> note_checked(VersionedRows& rows, const NoteChecked& command) {
  return change_vault(rows, command.token, [&](VaultRow& vault) -> Result<void> {
    VaultLedger ledger(rows, vault);
    for (const BadRange& range : command.resend) DFS_CHECK(send_again(rows, ledger, range));
    for (const ObjectId id : command.forget) DFS_CHECK(ledger.store(id, std::nullopt));
    if (command.needs_base) rows.erase<ChainRow>(keys::kVaultChain);
    const bool is_harmed = command.needs_base || command.needs_point || !command.resend.empty();
    if (is_harmed) vault.revised = rows.index();
    if (vault.stamps) DFS_CHECK(correct_rows(rows, ledger, command, vault.claimed));
    DFS_CHECK(change_proof(rows, vault, [&](ProofRow& proof) {
      if (is_harmed) proof.harmed = rows.index();
      if (!command.lost.empty()) proof.lost = command.lost.front();
      if (command.began != 0 || !command.failure.empty()) proof.check_failure = command.failure;
      proof.trusted = std::max(proof.trusted, command.floor);
    }));
    if (command.began == 0) return {};
    vault.checked_ms = rows.time_ms();
    vault.beyond_repair = command.beyond_repair;
    if (command.began >= vault.claimed) vault.must_check = false;
    return {};
  });
}

}  // namespace dfs
