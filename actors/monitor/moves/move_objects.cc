// An object keeps its number when it moves. It gets another layout, or a successor.
#include <algorithm>

#include "actors/monitor/content/forwarders.h"
#include "actors/monitor/content/object_pools.h"
#include "actors/monitor/content/operations.h"
#include "actors/monitor/content/replacement.h"
#include "actors/monitor/moves/operations.h"
#include "actors/monitor/rows/object_kinds.h"
#include "actors/monitor/rows/vault_rows.h"

namespace dfs {

namespace {

void add_visited(ObjectRow& row, PoolId pool) {
  if (!std::ranges::contains(row.visited, pool)) row.visited.push_back(pool);
}

Error move_refused(Code code, ObjectId object, const std::string& why) {
  return Error{code, "object " + std::to_string(object) + " does not move: " + why};
}

Result<std::set<PoolId>> pools_of_layout(Rows& rows, const Layout& layout) {
  std::set<PoolId> pools;
  for (const GroupId id : layout.named_groups()) {
    DFS_VALUE(const auto group, rows.get<GroupRow>(keys::group(id)));
    if (!group) return move_refused(Code::invalid, layout.object, "a group does not exist");
    pools.insert(group->pool);
  }
  return pools;
}

// Only the blocks of a move that is under way were safe from deletion.
Result<void> end_move_under_way(VersionedRows& rows, ObjectId id, const Layout& layout) {
  DFS_VALUE(const std::set<PoolId> pools, pools_of_layout(rows, layout));
  DFS_VALUE(std::vector<ObjectMove> moves, moves_under_way(rows));
  if (pools.size() != 1 || std::erase(moves, ObjectMove{id, *pools.begin()}) == 0) {
    return move_refused(Code::conflict, id, "no move to that pool is under way");
  }
  rows.put(keys::kMoving, MovingRow{std::move(moves)});
  return {};
}

CommitFile upload_of_move(const StoredObject& stored, uint64_t size) {
  CommitFile upload;
  upload.path = "object " + std::to_string(stored.layout.object);
  upload.size = size;
  upload.layout = stored.layout;
  upload.writes = stored.writes;
  upload.copies = stored.copies;
  return upload;
}

}  // namespace

// The leader has checked a moment ago that the pools may take the objects.
Result<Done> begin_moves(VersionedRows& rows, const BeginMoves& command) {
  MovingRow moving;
  for (const ObjectMove& move : command.moves) {
    const std::string key = keys::object(move.object);
    DFS_VALUE(auto row, rows.get<ObjectRow>(key));
    if (!row || !row->has_own_bytes() || row->pack != 0) continue;
    if (row->absence != Absence::none) continue;
    if (is_small_object(move.object)) {
      mark_moved(rows, *row, row->pool);
      DFS_CHECK(place_small_object(rows, move.object, *row, move.pool));
    } else {
      add_visited(*row, move.pool);
      moving.moves.push_back(move);
    }
    rows.put(key, std::move(*row));
  }
  rows.put(keys::kMoving, std::move(moving));
  return Done{};
}

// The verdict condemns nothing. It names the place where the node must find the bytes first.
Result<std::optional<BlockVerdict>> verdict_of_move(Rows& rows, const ClusterView& cluster,
                                                    const ObjectRow& object,
                                                    const BlockName& block) {
  const std::optional<BlockVerdict> none;
  if (object.state == ObjectState::dead || object.visited.empty()) return none;
  const GroupView* const group = cluster.group(block.group);
  if (group == nullptr || !std::ranges::contains(object.visited, group->pool)) return none;
  DFS_VALUE(const std::vector<ObjectMove> moves, moves_under_way(rows));
  const bool arrives = std::ranges::contains(moves, ObjectMove{block.object, group->pool});
  const GroupView* const home = cluster.group(object.layout(block.object).group_of(block.index));
  if (arrives || home == nullptr) return std::optional(BlockVerdict{Verdict::pending});
  if (home->pool == group->pool) return none;
  return std::optional(BlockVerdict{Verdict::moved, home->group, object.code.slots()});
}

Result<Done> finish_move(VersionedRows& rows, const FinishMove& command) {
  const Layout& layout = command.stored.layout;
  const ObjectId id = layout.object;
  if (const char* why = layout.invalid()) return move_refused(Code::invalid, id, why);
  DFS_VALUE(auto row, rows.get<ObjectRow>(keys::object(id)));
  if (!row || !row->has_own_bytes()) {
    return move_refused(Code::not_found, id, "it has died");
  }
  if (command.size != row->size || command.crc32c != row->crc32c ||
      layout.block_bytes != row->block_bytes) {
    return move_refused(Code::corrupt, id, "the copy has other bytes; dfsctl fsck names the file");
  }
  DFS_CHECK(end_move_under_way(rows, id, layout));
  CommitFile upload = upload_of_move(command.stored, command.size);
  DFS_VALUE(const std::set<PoolId> former, pools_of_layout(rows, row->layout(id)));
  DFS_VALUE(const std::set<PoolId> target, pools_of_layout(rows, layout));
  // A move within the pool is nobody's choice, and brings no plain bytes into an encrypted pool.
  DFS_VALUE(const ShapesRow shapes, shapes_of(rows));
  const auto is_target = [&](PoolId pool) { return target.contains(shapes.meant(pool)); };
  const bool spreads = rows.level() >= kServersLevel && std::ranges::all_of(former, is_target);
  upload.content_wrapped = spreads || row->seal.cipher != Cipher::none;
  DFS_VALUE(upload, with_all_copies(rows, std::move(upload), Replacement::move));
  DFS_CHECK(accept_blocks(rows, upload));
  for (const PoolId pool : former) {
    add_visited(*row, pool);
    if (!spreads) mark_moved(rows, *row, pool);
  }
  row->groups = layout.groups;
  row->overrides = layout.overrides;
  row->code = layout.code;
  rows.put(keys::object(id), std::move(*row));
  return Done{};
}

// Only the row of a plain object has the checksum of its content. The leader checks the others.
Result<Done> finish_rewrite(VersionedRows& rows, const FinishRewrite& command) {
  const ObjectId id = command.object;
  const StoredObject& stored = command.stored;
  if (const char* why = stored.layout.invalid()) return move_refused(Code::invalid, id, why);
  if (const char* why = stored.seal.invalid()) return move_refused(Code::invalid, id, why);
  DFS_VALUE(const auto row, rows.get<ObjectRow>(keys::object(id)));
  if (!row || !row->has_own_bytes()) return move_refused(Code::not_found, id, "it has died");
  if (command.size != content_size_of(*row) ||
      (!row->seal.changes_bytes() && command.crc32c != row->crc32c)) {
    return move_refused(Code::corrupt, id, "the copy has other bytes; dfsctl fsck names the file");
  }
  DFS_CHECK(end_move_under_way(rows, id, stored.layout));
  CommitFile successor = upload_of_move(stored, command.size);
  successor.crc32c = command.crc32c;
  successor.seal = stored.seal;
  DFS_VALUE(successor, with_all_copies(rows, std::move(successor), Replacement::move));
  DFS_CHECK(accept_object(rows, successor, 0));
  DFS_CHECK(
      forward_object(rows, row->stands_for != 0 ? row->stands_for : id, stored.layout.object));
  if (command.incompressible) return note_incompressible(rows, {stored.layout.object});
  return Done{};
}

Result<Done> note_incompressible(VersionedRows& rows, const NoteIncompressible& command) {
  DFS_VALUE(auto row, rows.get<ObjectRow>(keys::object(command.object)));
  if (!row || !row->has_own_bytes()) return Done{};
  row->incompressible = true;
  rows.put(keys::object(command.object), std::move(*row));
  if (!command.ends_move) return Done{};
  DFS_VALUE(std::vector<ObjectMove> moves, moves_under_way(rows));
  std::erase_if(moves, [&](const ObjectMove& move) { return move.object == command.object; });
  rows.put(keys::kMoving, MovingRow{std::move(moves)});
  return Done{};
}

}  // namespace dfs
