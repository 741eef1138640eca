// The small objects on the heads, measured against the room that the heads have for them. Resident
// bytes beyond that room count as waiting. So the limit of waiting bytes holds for them too.
#pragma once

#include <optional>

#include "actors/monitor/rows/pack_rows.h"

namespace dfs {

class SmallLoad {
 public:
  // Resident objects take at most this part of the space that is free or theirs.
  static constexpr uint64_t kShareOfRoom = 4;

  // `room` as Replica::room_bytes().
  SmallLoad(PackingRow row, uint64_t resident_bytes_max, std::optional<uint64_t> room);

  bool is_searching() const { return row_.state.searching; }
  uint64_t waiting_bytes() const { return row_.state.waiting_bytes + surplus_; }
  // As much of that as this pool could pack.
  uint64_t waiting_bytes_of(PoolId pool) const;
  // Whether the row says of no waiting bytes which pool they have. An earlier release queued them.
  bool lacks_pools() const { return row_.backlogs.empty() && row_.state.waiting_bytes > 0; }
  Packing counts() const;

  // How many resident bytes the pool should pack next. It leaves the surplus to pools with older
  // objects, unless the surplus has reached `urgent_bytes`.
  Result<uint64_t> bytes_to_evict(Rows& rows, PoolId pool, uint64_t urgent_bytes) const;

 private:
  PackingRow row_;
  uint64_t resident_bytes_ = 0;
  uint64_t budget_ = 0;
  uint64_t surplus_ = 0;
};

}  // namespace dfs
