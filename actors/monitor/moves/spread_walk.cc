#include "actors/monitor/moves/spread_walk.h"

#include <algorithm>
#include <optional>

#include "actors/monitor/rows/object_kinds.h"

namespace dfs {

namespace {

// An object with more than this part of the goal in one group would crowd its next groups.
constexpr uint64_t kMovablePart = 3;

// Nothing if its blocks are in several pools.
std::optional<PoolId> only_pool_of(const Layout& layout, const ClusterView& cluster) {
  std::optional<PoolId> pool;
  for (const GroupId id : layout.named_groups()) {
    const GroupView* const group = cluster.group(id);
    if (group == nullptr || pool.value_or(group->pool) != group->pool) return std::nullopt;
    pool = group->pool;
  }
  return pool;
}

// About what one holder of each group has. The few blocks with an override count as at home.
GroupBytes bytes_by_group(const ObjectRow& row) {
  const uint64_t blocks = std::max<uint64_t>((row.size + row.block_bytes - 1) / row.block_bytes, 1);
  const uint64_t width = std::min<uint64_t>(blocks, row.groups.size());
  const uint64_t stored = row.size / std::max(row.code.data, 1u) + blocks * kBlockOverheadBytes;
  GroupBytes bytes;
  for (uint64_t i = 0; i < width; ++i) bytes[row.groups[i]] += stored / width;
  return bytes;
}

}  // namespace

Result<MoveBatch> SpreadWalk::next_batch(Rows& rows, const ClusterView& cluster) {
  MoveBatch batch;
  uint64_t bytes = 0;
  size_t seen = 0;
  bool is_full = false;
  Result<void> decoded;
  DFS_CHECK(
      rows.scan(keys::object(next_), keys::object(kSmallObjectBit), [&](auto key, auto value) {
        const ObjectId id = read_u64(key, 1);
        next_ = id + 1;
        const Result<ObjectRow> row = decode<ObjectRow>(value);
        if (!row) decoded = row.error();
        if (row && must_move(*row)) {
          if (const std::optional<PoolId> pool = only_pool_of(row->layout(id), cluster)) {
            batch.items.push_back({{id, *pool}, row->size});
            bytes += row->size;
          }
        }
        is_full = ++seen == kPageRows || batch.items.size() == MoveQueue::kBatchObjectsMax ||
                  bytes >= MoveQueue::kBatchBytesMax;
        return !is_full;
      }));
  has_ended_ = !is_full;
  DFS_CHECK(decoded);
  return batch;
}

// If not, its bytes count for its groups.
bool SpreadWalk::must_move(const ObjectRow& row) {
  if (row.state != ObjectState::live || row.groups.empty() || row.block_bytes == 0) return false;
  if (row.absence != Absence::none) return false;
  GroupBytes own = bytes_by_group(row);
  std::erase_if(own, [this](const auto& each) { return !goals_.contains(each.first); });
  bool overflows = false;
  bool is_movable = true;
  for (const auto& [group, bytes] : own) {
    overflows = overflows || kept_[group] + bytes > goals_.at(group);
    is_movable = is_movable && bytes <= goals_.at(group) / kMovablePart;
  }
  if (overflows && is_movable) return true;
  for (const auto& [group, bytes] : own) kept_[group] += bytes;
  return false;
}

}  // namespace dfs
