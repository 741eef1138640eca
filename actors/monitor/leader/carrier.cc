#include "actors/monitor/leader/carrier.h"

#include "actors/monitor/leader/proposal.h"

namespace dfs {

namespace {

// Short reads end within this time, and followers learn the new layout. Slower readers ask again.
constexpr Duration kOldBlocksStay = std::chrono::seconds(2);

}  // namespace

Task<Result<void>> Carrier::carry(MoveBatch batch) {
  if (batch.of_members) co_return DFS_AWAIT(carry_members(std::move(batch)));
  BeginMoves begin;
  for (const MoveBatch::Item& item : batch.items) begin.moves.push_back(item.move);
  DFS_AWAIT_OK(apply_command(head_, std::move(begin)));
  Rows rows(head_.table);
  DFS_CO_VALUE(const std::vector<ObjectMove> moves, moves_under_way(rows));
  outcome_ = {};
  copies_ = moves.size();
  for (const ObjectMove& move : moves) scope_.spawn(copy_in_background(move));
  while (copies_ > 0) DFS_AWAIT(copied_.wait());
  DFS_AWAIT(sleep(head_.bus, Duration::zero()));  // not on the stack of the last copy
  DFS_AWAIT_OK(give_up_rest());
  co_return outcome_;
}

Task<Result<void>> Carrier::give_up_rest() {
  Rows rows(head_.table);
  DFS_CO_VALUE(const std::vector<ObjectMove> moves, moves_under_way(rows));
  if (moves.empty()) co_return Result<void>();
  BeginMoves none;
  co_return DFS_AWAIT(apply_command(head_, std::move(none)));
}

Task<Result<void>> Carrier::carry_members(MoveBatch batch) {
  std::vector<ObjectId> members;
  uint64_t bytes = 0;
  for (const MoveBatch::Item& item : batch.items) {
    members.push_back(item.move.object);
    bytes += item.bytes;
  }
  DFS_AWAIT_OK(gate_(bytes));
  co_return DFS_AWAIT(packer_.move_members(batch.items.front().move.pool, std::move(members)));
}

Task<void> Carrier::copy_in_background(ObjectMove move) {
  const Result<void> copied = DFS_AWAIT(copy(move));
  if (!copied) outcome_ = copied;
  --copies_;
  copied_.notify();
}

Task<Result<void>> Carrier::copy(ObjectMove move) {
  const ObjectId id = move.object;
  DFS_CO_VALUE(const ObjectRow row, Rows(head_.table).require<ObjectRow>(keys::object(id)));
  ObjectCopy order;
  order.locate = [this, id] { return stored_bytes(id); };
  order.pool = head_.cluster.pool(move.pool).name;
  order.grant = grants_.make(id, BlockRight::write, superuser());
  order.created_ms = row.created_ms;
  order.before_block = gate_;
  order.commit = [this](CommitFile copy) {
    StoredObject stored{std::move(copy.layout), std::move(copy.writes), copy.copies};
    return apply_command(head_, FinishMove{std::move(stored), copy.size, copy.crc32c});
  };
  DFS_AWAIT_OK(store_.copy(std::move(order)));
  old_.push_back({head_.bus.now() + kOldBlocksStay, row.layout(id)});
  co_return Result<void>();
}

// Without its seal, an encrypted object is read as it is stored.
Result<SliceList> Carrier::stored_bytes(ObjectId id) {
  const std::string name = "object " + std::to_string(id);
  DFS_VALUE(const auto row, Rows(head_.table).get<ObjectRow>(keys::object(id)));
  if (!row || row->state != ObjectState::live) return Error{Code::not_found, name + " has died"};
  SliceList list{.info = {}, .until = UINT64_MAX, .path = name};
  list.info.size = row->size;
  list.slices.push_back({{0, row->size}, id, 0});
  const Layout layout = row->layout(id);
  for (const GroupId group : layout.named_groups()) {
    list.routes.push_back(head_.cluster.route(group));
  }
  const Blob grant = grants_.make(id, BlockRight::read, superuser(), list.routes);
  list.objects.push_back({layout, row->size, row->crc32c, {}, grant});
  return list;
}

// Nodes find the blocks by themselves too, so a new leader need not know of them.
void Carrier::free_old_blocks() {
  for (; !old_.empty() && old_.front().due <= head_.bus.now(); old_.pop_front()) {
    space_.free_blocks(old_.front().layout);
  }
}

}  // namespace dfs
