// What an administrator changes about the vault.
#include <algorithm>

#include "actors/monitor/rows/predecessor_rows.h"
#include "actors/monitor/tree/tree.h"
#include "actors/monitor/vault/operations.h"
#include "actors/monitor/vault/saved_kit.h"
#include "messages/cluster/jobs.h"
#include "messages/feature_levels.h"

namespace dfs {

namespace {

// The newest point of a vault that was removed. Its timeline goes on if the vault is added again.
struct LastPointRow {
  static constexpr bool kVersioned = false;
  std::string address = {};
  VaultPoint point = {};
  DFS_FIELDS(address, point)
};
constexpr const char* kLastPointKey = "saved-last-point";

Result<void> continue_timeline(VersionedRows& rows, const std::string& address) {
  DFS_VALUE(const auto last, rows.get<LastPointRow>(kLastPointKey));
  if (last && last->address == address)
    rows.put(keys::kVaultProof, ProofRow{.origin = {kTimelineOfClaim, last->point}});
  return {};
}

// The ledger has judged the objects by other rules.
void walk_again(const VersionedRows& rows, VaultRow& vault) {
  vault.walk_from = 1;
  vault.revised = rows.index();
}

void take_time(uint64_t& own, uint64_t before, uint64_t usual) {
  if (own == 0) own = before != 0 ? before : usual;
}

}  // namespace

Result<VaultPlaceReply> get_vault_place(Rows& rows, const GetVaultPlace&, const Requester&) {
  DFS_CHECK(require_vault(rows));
  DFS_VALUE(auto settings, rows.require<VaultSettingsRow>(keys::kVaultSettings));
  return VaultPlaceReply{std::move(settings.place)};
}

Result<void> check_same_vault(Rows& rows, const VaultPlace& place) {
  DFS_VALUE(const auto vault, vault_of(rows));
  if (!vault) return {};
  DFS_VALUE(const auto settings, rows.require<VaultSettingsRow>(keys::kVaultSettings));
  if (settings.place.address == place.address) return {};
  return Error{Code::exists, "the cluster has the vault " + settings.place.address +
                                 ", and it can have only one; run dfsctl vault remove first"};
}

Result<void> complete_vault_times(Rows& rows, VaultSettingsRow& settings) {
  DFS_VALUE(const auto former, rows.get<VaultSettingsRow>(keys::kVaultSettings));
  const VaultSettingsRow before = former.value_or(VaultSettingsRow());
  take_time(settings.keep_ms, before.keep_ms, kVaultKeepMsDefault);
  take_time(settings.every_ms, before.every_ms, kVaultEveryMsDefault);
  take_time(settings.patience_ms, before.patience_ms, kVaultPatienceMsDefault);
  if (settings.patience_ms > settings.every_ms) return {};
  return {Code::invalid,
          "the patience must be longer than the time between two points; give a longer --patience, "
          "or a shorter --every"};
}

Result<VaultChanged> keep_vault(VersionedRows& rows, const KeepVault& command) {
  VaultSettingsRow settings = command.settings;
  DFS_CHECK(check_same_vault(rows, settings.place));
  DFS_VALUE(const auto found, rows.get<VaultRow>(keys::kVault));
  if (found && found->role == VaultRole::removed) {
    return Error{Code::conflict, "the cluster still forgets its former vault; try again"};
  }
  DFS_VALUE(const auto former, rows.get<VaultSettingsRow>(keys::kVaultSettings));
  const VaultSettingsRow before = former.value_or(VaultSettingsRow());
  DFS_CHECK(complete_vault_times(rows, settings));
  settings.begun_ms = found ? before.begun_ms : rows.time_ms();
  if (found) settings.token = before.token;
  const bool stamps = rows.level() >= kFencingLevel;
  if (stamps) rows.erase<RemovedVaultRow>(keys::kVaultRemoved);
  VaultRow vault = found.value_or(VaultRow{.checked_ms = rows.time_ms(), .stamps = stamps});
  if (!found || vault.history != command.history) walk_again(rows, vault);
  vault.history = command.history;
  if (!found) DFS_CHECK(continue_timeline(rows, settings.place.address));
  // Another endpoint may lead to another bucket.
  if (found && settings.place.endpoint != before.place.endpoint) vault.claimed = 0;
  rows.note("vault-set", {{"address", settings.place.address},
                          {"endpoint", settings.place.endpoint},
                          {"keep_ms", std::to_string(settings.keep_ms)}});
  rows.put(keys::kVaultSettings, settings);
  rows.put(keys::kVault, vault);
  return VaultChanged{settings.place.address, settings.cluster};
}

Result<VaultChanged> remove_vault(VersionedRows& rows, const RemoveVault& request) {
  DFS_VALUE(const auto unconfirmed, rows.get<RemovedVaultRow>(keys::kVaultRemoved));
  if (unconfirmed && request.confirmed) {
    rows.erase<RemovedVaultRow>(keys::kVaultRemoved);
    rows.note("vault-removed", {{"address", unconfirmed->address}});
    return VaultChanged{unconfirmed->address};
  }
  DFS_VALUE(VaultRow vault, require_vault(rows));
  if (vault.role == VaultRole::rehearsal) {
    return Error{Code::conflict,
                 "this cluster is a rehearsal, and reads its content from the vault"};
  }
  DFS_VALUE(const auto holds, rows.first_keys(std::string(keys::kVaultHolds), 1));
  if (!holds.empty()) {
    return Error{Code::conflict, "files are on their way back from the vault; see dfsctl tasks"};
  }
  if (vault.away.objects > 0) {
    return Error{Code::conflict,
                 "the restore has not brought all content home; dfsctl vault status --wait waits "
                 "for that"};
  }
  DFS_VALUE(const auto settings, rows.require<VaultSettingsRow>(keys::kVaultSettings));
  vault.role = VaultRole::removed;
  rows.put(keys::kVault, vault);
  rows.erase<VaultSettingsRow>(keys::kVaultSettings);
  rows.erase<ChainRow>(keys::kVaultChain);
  if (rows.level() >= kFencingLevel) {
    rows.erase<ProofRow>(keys::kVaultProof);
    if (!request.confirmed) rows.put(keys::kVaultRemoved, RemovedVaultRow{settings.place.address});
  }
  if (rows.level() >= kSafeDefaultsLevel) {
    rows.erase<KitRow>(keys::kVaultKit);
    if (vault.point.index != 0)
      rows.put(kLastPointKey, LastPointRow{settings.place.address, vault.point});
  }
  rows.erase<TaskRow>(keys::task(job::kVault.id));  // a paused job would not erase the other rows
  rows.note("vault-removed", {{"address", settings.place.address}});
  return VaultChanged{settings.place.address, settings.cluster};
}

// The ledger has rested meanwhile. The walk finds the new objects, and the check the dead ones.
Result<VaultChanged> resume_vault(VersionedRows& rows, const ResumeVault&) {
  DFS_VALUE(VaultRow vault, require_vault(rows));
  if (vault.role != VaultRole::replaced) {
    return Error{Code::conflict, vault.role == VaultRole::writer
                                     ? "the cluster writes its vault already"
                                     : "this cluster is a rehearsal, and never writes the vault"};
  }
  DFS_VALUE(auto settings, rows.require<VaultSettingsRow>(keys::kVaultSettings));
  DFS_VALUE(ProofRow proof, proof_of(rows));
  // The other timeline may have the same claim.
  settings.token += static_cast<uint64_t>(rows.time_ms()) * rows.index();
  settings.begun_ms = rows.time_ms();
  proof.origin = {kTimelineOfResume, vault.point};
  proof.trusted = {vault.writer, UINT64_MAX};  // the other timeline may have pruned these
  proof.overrules = true;
  vault.role = VaultRole::writer;
  vault.stamps = true;
  vault.claimed = 0;
  walk_again(rows, vault);
  rows.put(keys::kVaultSettings, settings);
  rows.put(keys::kVaultProof, std::move(proof));
  rows.put(keys::kVault, vault);
  rows.note("vault-resumed", {{"address", settings.place.address}});
  return VaultChanged{settings.place.address, settings.cluster};
}

Result<VaultChanged> set_pool_vault(VersionedRows& rows, const SetPoolVault& request) {
  DFS_VALUE(const auto pool, rows.get<PoolRow>(keys::pool(request.pool)));
  if (!pool) {
    return Error{Code::not_found,
                 "there is no pool " + shown(request.pool) + "; see dfsctl pool list"};
  }
  DFS_VALUE(const auto found, rows.get<LeftOutRow>(keys::kVaultLeftOut));
  LeftOutRow row = found.value_or(LeftOutRow());
  const bool was_left_out = std::erase(row.pools, pool->id) > 0;
  if (was_left_out == request.left_out) return VaultChanged{};
  if (request.left_out) row.pools.push_back(pool->id);
  rows.put(keys::kVaultLeftOut, std::move(row));
  rows.note("vault-pool-set", {{"pool", request.pool}, {"vault", request.left_out ? "off" : "on"}});
  DFS_VALUE(auto vault, vault_of(rows));
  if (!vault) return VaultChanged{};
  walk_again(rows, *vault);
  rows.put(keys::kVault, *vault);
  return VaultChanged{};
}

Result<Pruned> clear_vault(VersionedRows& rows, const ClearVault& command) {
  DFS_VALUE(const auto vault, rows.get<VaultRow>(keys::kVault));
  if (!vault || vault->role != VaultRole::removed) return Pruned{};
  Pruned done;
  for (const std::string_view prefix :
       {keys::kSaved, keys::kVaultQueue, keys::kOwnPoints, keys::kPredecessors, keys::kKeptForNew,
        keys::kSourcePoints, keys::kKeptPoints, keys::kFileRanges}) {
    DFS_VALUE(const auto found, rows.first_keys(std::string(prefix), command.limit));
    for (const std::string& key : found) rows.erase<MarkRow>(key);
    done.more = done.more || found.size() == command.limit;
  }
  if (!done.more) rows.erase<VaultRow>(keys::kVault);
  return done;
}

}  // namespace dfs
