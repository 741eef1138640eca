#include "actors/monitor/packing/small_load.h"

#include <algorithm>

namespace dfs {

namespace {

// Numbers of small objects grow with time.
Result<ObjectId> oldest_resident(Rows& rows, PoolId pool) {
  const std::string prefix = keys::residents_in(pool);
  DFS_VALUE(const auto first, rows.first_keys(prefix, 1));
  return first.empty() ? UINT64_MAX : read_u64(first.front(), prefix.size());
}

}  // namespace

SmallLoad::SmallLoad(PackingRow row, uint64_t resident_bytes_max, std::optional<uint64_t> room)
    : row_(std::move(row)), budget_(resident_bytes_max) {
  for (const PoolBacklog& each : row_.residents) resident_bytes_ += each.bytes;
  if (room) budget_ = std::min(budget_, (*room + resident_bytes_) / kShareOfRoom);
  surplus_ = resident_bytes_ - std::min(resident_bytes_, budget_);
}

uint64_t SmallLoad::waiting_bytes_of(PoolId pool) const {
  return row_.backlog_of(pool) + std::min(surplus_, bytes_of_pool(row_.residents, pool));
}

// The objects of the surplus are taken to have the mean size.
Packing SmallLoad::counts() const {
  uint64_t leaving = 0;
  if (surplus_ > 0) {
    const uint64_t mean =
        std::max<uint64_t>(resident_bytes_ / std::max<uint64_t>(row_.resident, 1), 1);
    leaving = std::min((surplus_ + mean - 1) / mean, row_.resident);
  }
  Packing counts = row_.state;
  counts.waiting += leaving;
  counts.waiting_bytes += surplus_;
  counts.resident = row_.resident - leaving;
  counts.resident_bytes = resident_bytes_ - surplus_;
  counts.resident_bytes_max = budget_;
  return counts;
}

Result<uint64_t> SmallLoad::bytes_to_evict(Rows& rows, PoolId pool, uint64_t urgent_bytes) const {
  if (surplus_ == 0 || bytes_of_pool(row_.residents, pool) == 0) return uint64_t{0};
  uint64_t older = 0;
  if (row_.residents.size() > 1 && surplus_ < urgent_bytes) {
    DFS_VALUE(const ObjectId own, oldest_resident(rows, pool));
    for (const PoolBacklog& other : row_.residents) {
      DFS_VALUE(const ObjectId oldest, oldest_resident(rows, other.pool));
      if (oldest < own) older += other.bytes;
    }
  }
  // The surplus alone would often make a tiny pack.
  return surplus_ > older ? surplus_ - older + budget_ / 8 : 0;
}

}  // namespace dfs
