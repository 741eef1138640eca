#include "actors/monitor/jobs/carrier.h"

#include <map>

#include "actors/monitor/cluster/pool_room.h"
#include "actors/monitor/jobs/proposal.h"
#include "actors/monitor/rows/object_kinds.h"

namespace dfs {

namespace {

// Short reads end within this time, and followers learn the new layout. Slower readers ask again.
// The last writes of a move that has failed end too.
constexpr Duration kOldBlocksStay = std::chrono::seconds(2);

}  // namespace

SliceList stored_bytes_of(const ClusterView& cluster, Grants& grants, ObjectId id,
                          const ObjectRow& row) {
  SliceList list{.info = {}, .until = UINT64_MAX, .path = "object " + std::to_string(id)};
  list.info.size = row.size;
  list.slices.push_back({{0, row.size}, id, 0});
  const Layout layout = row.layout(id);
  for (const GroupId group : layout.named_groups()) list.routes.push_back(cluster.route(group));
  const Blob grant = grants.make(id, BlockRight::read, superuser(), list.routes);
  list.objects.push_back({layout, row.size, row.crc32c, {}, grant});
  return list;
}

Task<Result<void>> pass_job_gate(JobGate* gate, uint64_t bytes) {
  (void)DFS_AWAIT(gate->pass(bytes));
  co_return Result<void>();
}

Task<Result<void>> Carrier::carry(MoveBatch batch, Gate gate) {
  if (batch.of_members) co_return DFS_AWAIT(carry_members(std::move(batch), std::move(gate)));
  outcome_ = {};
  BeginMoves begin = moves_that_fit(batch);
  if (begin.moves.empty()) co_return outcome_;
  DFS_AWAIT_OK(apply_command(head_, std::move(begin)));
  Rows rows(head_.table);
  DFS_CO_VALUE(const std::vector<ObjectMove> moves, moves_under_way(rows));
  copies_ = moves.size();
  const bool may_rewrite = batch.items.front().named != 0;
  for (const ObjectMove& move : moves) scope_.spawn(copy_in_background(move, may_rewrite, gate));
  while (copies_ > 0) DFS_AWAIT(copied_.wait());
  DFS_AWAIT(sleep(head_.bus, Duration::zero()));  // not on the stack of the last copy
  DFS_AWAIT_OK(give_up_rest());
  co_return outcome_;
}

bool Carrier::frees_space(const ObjectMove& move) const {
  Rows rows(head_.table);
  const auto row = rows.require<ObjectRow>(keys::object(move.object));
  if (!row) return false;
  if (row->seal.compression.is_set() && !head_.cluster.pool(move.pool).compress) return false;
  const auto from = pool_of_object(rows, move.object, *row);
  return from && *from &&
         move_frees_space(head_.cluster.pool(**from), head_.cluster.pool(move.pool));
}

// A small object on the heads takes no space in its pool yet.
BeginMoves Carrier::moves_that_fit(const MoveBatch& batch) {
  BeginMoves begin;
  std::map<PoolId, uint64_t> arriving;
  for (const auto& [move, bytes, named, from] : batch.items) {
    if (!is_small_object(move.object)) {
      const PoolRoom room(head_.cluster, head_.members, head_.cluster.pool(move.pool),
                          frees_space(move));
      if (Result<void> fits = room.check_fits(arriving[move.pool] + bytes); !fits) {
        outcome_ = std::move(fits);
        continue;
      }
      arriving[move.pool] += bytes;
    }
    begin.moves.push_back(move);
  }
  return begin;
}

Task<Result<void>> Carrier::give_up_rest() {
  Rows rows(head_.table);
  DFS_CO_VALUE(const std::vector<ObjectMove> moves, moves_under_way(rows));
  if (moves.empty()) co_return Result<void>();
  BeginMoves none;
  DFS_AWAIT_OK(apply_command(head_, std::move(none)));
  scope_.spawn(free_soon([this, moves] {
    for (const ObjectMove& move : moves) space_.free_blocks_in_pool(move.object, move.pool);
  }));
  co_return Result<void>();
}

Task<Result<void>> Carrier::carry_members(MoveBatch batch, Gate gate) {
  const PoolId pool = batch.items.front().move.pool;
  std::vector<ObjectId> members;
  uint64_t bytes = 0;
  for (const MoveBatch::Item& item : batch.items) {
    members.push_back(item.move.object);
    bytes += item.bytes;
  }
  DFS_CO_CHECK(
      PoolRoom(head_.cluster, head_.members, head_.cluster.pool(pool), false).check_fits(bytes));
  DFS_AWAIT_OK(gate(bytes));
  Rows rows(head_.table);
  DFS_CO_VALUE(std::vector<OldPack> packs, packs_of_members(rows, members));
  const PackDraft draft{.pool = pool, .changes_pool = true};
  co_return DFS_AWAIT(packs_.copy(std::move(packs), draft, nullptr));
}

Task<void> Carrier::copy_in_background(ObjectMove move, bool may_rewrite, Gate gate) {
  Task<Result<void>> flow = may_rewrite ? rewrite_or_copy(move, gate) : copy(move, gate);
  const Result<void> copied = co_await flow;
  if (!copied) outcome_ = copied;
  --copies_;
  copied_.notify();
}

Task<Result<void>> Carrier::rewrite_or_copy(ObjectMove move, Gate gate) {
  const ObjectId id = move.object;
  Rows rows(head_.table);
  DFS_CO_VALUE(const ObjectRow row, rows.require<ObjectRow>(keys::object(id)));
  DFS_CO_VALUE(const bool lacks_format, needs_rewrite(rows, head_.cluster, row, move.pool));
  if (!lacks_format) co_return DFS_AWAIT(copy(move, gate));
  DFS_CO_VALUE(const auto from, pool_of_object(rows, id, row));
  DFS_AWAIT_VALUE(const bool is_rewritten, rewriter_.rewrite(move, frees_space(move), gate));
  if (is_rewritten) {
    scope_.spawn(free_soon(
        [this, id, groups = row.layout(id).all_groups()] { space_.free_blocks(id, groups); }));
    co_return Result<void>();
  }
  const bool is_there = from == move.pool && !has_blocks_outside(head_.cluster, row, move.pool);
  const NoteIncompressible note{id, is_there};
  DFS_AWAIT_OK(apply_command(head_, note));
  if (is_there) co_return Result<void>();
  co_return DFS_AWAIT(copy(move, gate));
}

Task<Result<void>> Carrier::copy(ObjectMove move, Gate gate) {
  const ObjectId id = move.object;
  DFS_CO_VALUE(const ObjectRow row, Rows(head_.table).require<ObjectRow>(keys::object(id)));
  ObjectCopy order;
  order.locate = [this, id] { return stored_bytes(id); };
  order.pool = head_.cluster.pool(move.pool).name;
  order.grant = grants_.make(id, BlockRight::write, superuser());
  order.created_ms = row.created_ms;
  order.frees = frees_space(move);
  order.before_block = std::move(gate);
  order.commit = [this](CommitFile copy) {
    StoredObject stored{std::move(copy.layout), std::move(copy.writes), copy.copies};
    return apply_command(head_, FinishMove{std::move(stored), copy.size, copy.crc32c});
  };
  DFS_AWAIT_OK(store_.copy(std::move(order)));
  scope_.spawn(free_soon(
      [this, id, groups = row.layout(id).all_groups()] { space_.free_blocks(id, groups); }));
  co_return Result<void>();
}

Result<SliceList> Carrier::stored_bytes(ObjectId id) {
  const std::string name = "object " + std::to_string(id);
  DFS_VALUE(const auto row, Rows(head_.table).get<ObjectRow>(keys::object(id)));
  if (!row || !row->has_own_bytes()) return Error{Code::not_found, name + " has died"};
  return stored_bytes_of(head_.cluster, grants_, id, *row);
}

// Nodes find the blocks by themselves too, so a new leader need not know of them.
Task<void> Carrier::free_soon(std::function<void()> free) {
  DFS_AWAIT(sleep(head_.bus, kOldBlocksStay));
  free();
}

}  // namespace dfs
