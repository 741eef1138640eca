#include "actors/monitor/tree/pool_safety.h"

#include <algorithm>
#include <set>

#include "actors/monitor/rows/object_kinds.h"
#include "actors/monitor/rows/vault_rows.h"
#include "messages/crypto/customer_key.h"

namespace dfs {

Result<SafePools> SafePools::load(Rows& rows) {
  SafePools all;
  Result<void> decoded;
  const std::string prefix(1, keys::kPool);
  DFS_CHECK(rows.scan(prefix, after_prefix(prefix), [&](std::string_view key, auto value) {
    const Result<PoolRow> row = decode<PoolRow>(value);
    if (row) all.pools_[row->id] = {std::string(key.substr(1)), *row, row->replicas};
    if (!row) decoded = row.error();
    return true;
  }));
  DFS_CHECK(decoded);
  if (all.are_several()) {
    DFS_VALUE(const ShapesRow shapes, shapes_of(rows));
    DFS_VALUE(const auto left_out, rows.get<LeftOutRow>(keys::kVaultLeftOut));
    for (auto& [id, pool] : all.pools_) {
      const auto shape = std::ranges::find(shapes.wanted, pool.name, &WantedShape::name);
      if (shape != shapes.wanted.end()) pool.copies = shape->pool.replicas;
      pool.in_vault = !left_out || !std::ranges::contains(left_out->pools, id);
      if (shapes.meant(id) != id) all.stand_ins_[id] = shapes.meant(id);
    }
  }
  all.usual_ = SafePool(all.named(kDefaultPool));
  return all;
}

const SafePool& SafePools::named(const std::string& name) const {
  for (const auto& [id, pool] : pools_) {
    if (pool.name == name) return pool;
  }
  return usual_;
}

const SafePool& SafePools::numbered(PoolId id) const {
  const auto pool = pools_.find(stand_ins_.contains(id) ? stand_ins_.at(id) : id);
  return pool != pools_.end() ? pool->second : usual_;
}

Result<std::optional<PoolId>> pool_of_object(Rows& rows, ObjectId id, const ObjectRow& row) {
  if (row.pack != 0) {
    DFS_VALUE(const PackRow pack, rows.require<PackRow>(keys::pack(row.pack)));
    return std::optional(pack.pool);
  }
  if (is_small_object(id) && (row.size != 0 || row.placed)) return std::optional(row.pool);
  if (row.groups.empty()) return std::optional<PoolId>();
  if (row.absence != Absence::none) {
    DFS_VALUE(const PoolId pool, meant_pool(rows, row.groups.front()));
    return std::optional(pool);
  }
  DFS_VALUE(const GroupRow group, rows.require<GroupRow>(keys::group(row.groups.front())));
  return std::optional(group.pool);
}

Result<KeyId> key_of_object(Rows& rows, ObjectId id, const ObjectRow& row) {
  if (row.pack != 0) {
    DFS_VALUE(const PackRow pack, rows.require<PackRow>(keys::pack(row.pack)));
    return pack.pool_key();
  }
  if (is_small_object(id)) {
    DFS_VALUE(const auto bytes, rows.require<SmallBytesRow>(keys::small_bytes(id)));
    return bytes.wrapped ? wrapped_with(bytes.bytes.bytes) : KeyId{0};
  }
  if (row.seal.cipher == Cipher::none) return KeyId{0};
  return has_customer_key(row.seal) ? kKeyOfCustomer : wrapped_with(row.seal.key.bytes);
}

Result<std::optional<bool>> all_objects(Rows& rows, const std::vector<Slice>& slices, size_t& looks,
                                        const ObjectTest& test) {
  std::set<ObjectId> seen;
  std::vector<Slice> open = slices;
  while (!open.empty()) {
    const ObjectId id = open.back().object;
    open.pop_back();
    if (!seen.insert(id).second) continue;
    if (looks == 0) return std::optional<bool>();
    --looks;
    DFS_VALUE(const auto row, rows.get<ObjectRow>(keys::object(id)));
    if (!row || row->state != ObjectState::live) continue;
    open.insert(open.end(), row->slices.begin(), row->slices.end());
    if (!row->has_own_bytes()) continue;
    DFS_VALUE(const bool holds, test(id, *row));
    if (!holds) return std::optional(false);
  }
  return std::optional(true);
}

}  // namespace dfs
