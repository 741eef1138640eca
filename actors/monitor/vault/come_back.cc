// The operations of a restore from the vault: no node has anything, and then the objects come home.
#include <algorithm>

#include "actors/monitor/content/operations.h"
#include "actors/monitor/history/former_content.h"
#include "actors/monitor/history/snapshots.h"
#include "actors/monitor/moves/operations.h"
#include "actors/monitor/rows/move_rows.h"
#include "actors/monitor/tallies/vault_ledger.h"
#include "actors/monitor/vault/operations.h"
#include "actors/monitor/vault/shapes.h"
#include "messages/feature_levels.h"

namespace dfs {

namespace {

// A former node that comes back has blocks under numbers that mean something else by now.
Result<void> forget_nodes(VersionedRows& rows, const ClusterView& cluster) {
  for (const NodeView& node : cluster.map().nodes) {
    rows.erase<NodeRow>(keys::node(node.node));
    rows.put(keys::node_uuid(node.uuid), NodeUuidRow{node.node, true});
    rows.erase<TaskRow>(keys::task("drain/" + std::to_string(node.node)));
  }
  for (const std::string& prefix : {std::string(keys::kServers), std::string(1, keys::kLoss),
                                    std::string(1, keys::kJoinToken)}) {
    DFS_VALUE(const auto found, rows.first_keys(prefix, SIZE_MAX));
    for (const std::string& key : found) rows.erase<MarkRow>(key);
  }
  rows.erase<MaintenanceRow>(std::string(keys::kMaintenance));
  rows.erase<MovingRow>(keys::kMoving);
  return {};
}

// A new node gets a block of an earlier object only while that has a row. So a block without one is
// dead, and no remnant that a person must judge.
Result<void> settle_earlier_objects(VersionedRows& rows, ObjectId next) {
  DFS_VALUE(const auto found, rows.get<ContentRow>(keys::content()));
  ContentRow content = found.value_or(ContentRow());
  content.unknown_below = 0;
  content.settled = next;
  rows.put(keys::content(), content);
  return {};
}

Result<void> set_absence(VersionedRows& rows, ObjectId id, Absence from, Absence to) {
  DFS_VALUE(auto row, rows.get<ObjectRow>(keys::object(id)));
  if (!row || !row->has_own_bytes() || row->absence != from) return {};
  row->absence = to;
  rows.put(keys::object(id), std::move(*row));
  return {};
}

// A healing ends the move of its object. That move cannot read the lost blocks, and the nodes may
// take its new ones for strays from now on. The mover comes back to the object in its next pass.
Result<bool> admit_fetch(VersionedRows& rows, const ObjectRow& object, const FinishFetch& command) {
  if (object.state != ObjectState::live) return false;
  if (command.lost_groups.empty()) return object.absence != Absence::none;
  if (object.groups != command.lost_groups) return false;
  DFS_VALUE(std::vector<ObjectMove> moves, moves_under_way(rows));
  const ObjectId id = command.stored.layout.object;
  if (std::erase_if(moves, [id](const ObjectMove& move) { return move.object == id; }) == 0)
    return true;
  if (rows.level() < kSafeDefaultsLevel) return false;
  rows.put(keys::kMoving, MovingRow{std::move(moves)});
  return true;
}

}  // namespace

Result<Done> leave_machines(VersionedRows& rows, const LeaveMachines& command) {
  DFS_VALUE(const ClusterView view, ClusterView::load(rows));
  DFS_CHECK(forget_nodes(rows, view));
  DFS_CHECK(lose_shapes(rows, view));
  DFS_VALUE(ClusterRow cluster, rows.require<ClusterRow>(keys::cluster()));
  DFS_CHECK(settle_earlier_objects(rows, cluster.next_object));
  cluster.cluster = command.cluster;
  cluster.grows = false;  // lose_shapes() has noted that
  DFS_VALUE(VaultRow vault, require_vault(rows));
  vault.role = command.writer != 0 ? VaultRole::writer : VaultRole::rehearsal;
  vault.writer = command.writer;
  vault.incarnation = cluster.incarnation;
  vault.revised = rows.index();
  vault.claimed = command.lacks_claim ? 0 : rows.index();
  vault.point = command.point;
  vault.unreadable = vault.beyond_repair = 0;
  vault.checked_ms = command.settings.begun_ms;
  rows.put(keys::cluster(), std::move(cluster));
  rows.put(keys::kVault, vault);
  rows.put(keys::kVaultSettings, command.settings);
  // The former writer may have pruned any of its points since.
  rows.put(keys::kVaultProof,
           ProofRow{.origin = {kTimelineOfRestore, command.point}, .trusted = command.point});
  rows.erase<ChainRow>(keys::kVaultChain);
  rows.note("vault-restored", {{"address", command.settings.place.address},
                               {"index", std::to_string(command.point.index)}});
  return Done{};
}

// The table is that of the point. So it does not show yet what the writer has sent for that point.
Result<Done> mark_away(VersionedRows& rows, const MarkAway& command) {
  DFS_VALUE(VaultRow vault, require_vault(rows));
  VaultLedger ledger(rows, vault);
  for (const ObjectId id : command.objects) {
    DFS_VALUE(ObjectRow object, rows.require<ObjectRow>(keys::object(id)));
    DFS_VALUE(const auto saved, ledger.find(id));
    const bool is_saved = saved && (saved->is_whole() || saved->is_due_at(vault.point.index));
    if (saved && !saved->is_whole()) {
      const SavedRow whole{.size = saved->size, .sent = saved->size, .stamp = saved->stamp};
      DFS_CHECK(is_saved ? ledger.presume(id, whole) : ledger.store(id, std::nullopt));
    }
    if (object.size > 0) object.absence = is_saved ? Absence::in_vault : Absence::lost;
    object.code = {};
    object.visited.clear();
    rows.put(keys::object(id), std::move(object));
  }
  rows.put(keys::kVault, vault);
  return Done{};
}

Result<Done> forget_lost(VersionedRows& rows, const ForgetLost& command) {
  Pins pins(rows);
  DFS_CHECK(pins.load());
  FormerContent contents(rows);
  for (const JudgedVersion& each : command.versions) {
    const std::string& key = each.row.bytes;
    DFS_VALUE(const HistoryRow row, rows.require<HistoryRow>(key));
    DFS_VALUE(const InodeRow version, version_in(row));
    DFS_VALUE(const auto snapshot, pins.needed_by(key, row));
    if (each.is_lost && !snapshot) {
      DFS_CHECK(contents.forget(key, row, version));
    } else {
      DFS_CHECK(contents.hold(key, row, version));
    }
  }
  return Done{};
}

// The vault still has the object, so the least number of copies is enough.
Result<Done> finish_fetch(VersionedRows& rows, const FinishFetch& command) {
  const Layout& layout = command.stored.layout;
  const std::string name = "object " + std::to_string(layout.object);
  if (const char* why = layout.invalid()) return Error{Code::invalid, name + ": " + why};
  DFS_VALUE(auto row, rows.get<ObjectRow>(keys::object(layout.object)));
  DFS_VALUE(const bool is_wanted, row ? admit_fetch(rows, *row, command) : Result(false));
  if (!is_wanted) {
    return Error{Code::conflict, name + " does not wait for the vault"};
  }
  if (command.size != row->size || command.crc32c != row->crc32c ||
      layout.block_bytes != row->block_bytes) {
    return Error{Code::corrupt, "the vault has other bytes for " + name};
  }
  CommitFile upload;
  upload.path = name;
  upload.size = command.size;
  upload.layout = layout;
  upload.writes = command.stored.writes;
  upload.copies = command.stored.copies;
  upload.content_wrapped = true;  // it was in this pool before
  DFS_CHECK(accept_blocks(rows, upload));
  // An earlier attempt may have written to groups that belong to a stand-in by now.
  DFS_VALUE(const GroupRow former, rows.require<GroupRow>(keys::group(row->groups.front())));
  DFS_VALUE(const GroupRow home, rows.require<GroupRow>(keys::group(layout.groups.front())));
  if (former.pool != home.pool) {
    if (command.lost_groups.empty()) row->visited.clear();
    std::erase(row->visited, home.pool);
    row->visited.push_back(former.pool);
  }
  row->absence = Absence::none;
  row->groups = layout.groups;
  row->overrides = layout.overrides;
  row->code = layout.code;
  row->given_up = false;
  rows.put(keys::object(layout.object), std::move(*row));
  return Done{};
}

Result<Done> note_healed(VersionedRows& rows, const NoteHealed& command) {
  rows.note("vault-healed", {{"objects", std::to_string(command.objects)}});
  return Done{};
}

Result<Done> note_lost(VersionedRows& rows, const NoteLost& command) {
  for (const ObjectId id : command.lost) {
    DFS_CHECK(set_absence(rows, id, Absence::in_vault, Absence::lost));
  }
  for (const ObjectId id : command.found) {
    DFS_CHECK(set_absence(rows, id, Absence::lost, Absence::in_vault));
  }
  return Done{};
}

}  // namespace dfs
