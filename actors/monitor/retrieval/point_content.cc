#include "actors/monitor/retrieval/point_content.h"

#include "actors/monitor/content/forwarders.h"
#include "actors/monitor/content/object_pools.h"
#include "actors/monitor/rows/object_kinds.h"
#include "actors/monitor/rows/predecessor_rows.h"
#include "actors/monitor/secrets/pool_keys.h"
#include "messages/crypto/customer_key.h"

namespace dfs::retrieval {

namespace {

// The table of a point does not say which of its new objects are missing.
Result<void> prefer_predecessor(Rows& rows, ObjectId stored, PointObject& object) {
  const ObjectId member = is_small_object(object.id) ? object.id : 0;
  DFS_VALUE(const std::vector<Predecessor> all, predecessors_of(rows, stored));
  const Predecessor* const former = predecessor_with(all, member);
  if (former == nullptr) return {};
  DFS_VALUE(const auto saved, sent_object(rows, former->object));
  if (!saved) return {};
  object.saved = saved;
  if (member == 0) {
    const bool is_placed = object.row.placed;
    object.row = former->row;
    object.row.placed = is_placed;
    object.forwarder->slices.front().object = former->object;
    return {};
  }
  const FormerMember& place = *std::ranges::find(former->members, member, &FormerMember::object);
  object.row.pack = former->object;
  object.row.pack_offset = place.offset;
  object.row.frames = place.frames;
  object.pack_key = former->pack_key;
  return {};
}

}  // namespace

bool PointObject::has_pool_key() const {
  if (is_small_object(id)) return bytes.wrapped || pack_key.bytes.size() > kKeyBytes;
  return row.seal.cipher != Cipher::none && !has_customer_key(row.seal) &&
         wrapped_with(row.seal.key.bytes) != kServerKeyId;
}

Result<PointPools> PointPools::load(Table& point, const SealingKeys& master, bool lacks_objects) {
  Rows rows(point);
  PointPools pools;
  pools.lacks_objects_ = lacks_objects;
  DFS_VALUE(pools.cluster_, ClusterView::load(rows));
  const RandomBytes no_random;
  const PoolKeys opener(point, pools.cluster_, master, no_random);
  DFS_VALUE(auto found, rows.first_keys(std::string(1, keys::kPoolKey), SIZE_MAX));
  found.push_back(keys::pool_key(kServerKeyId));
  for (const std::string& row : found) {
    const Result<WrappingKey> key = opener.pool_key(rows, read_u64(row, 1));
    if (key) pools.keys_[key->id] = *key;
  }
  return pools;
}

Result<std::vector<PointObject>> PointPools::describe(Table& point,
                                                      const std::set<ObjectId>& ids) const {
  Rows rows(point);
  std::vector<PointObject> all;
  for (const ObjectId id : ids) {
    PointObject& object = all.emplace_back(PointObject{id});
    DFS_VALUE(object.row, rows.require<ObjectRow>(keys::object(id)));
    if (is_index(id)) continue;
    if (is_forwarder(id, object.row)) {
      object.forwarder = object.row;
      DFS_VALUE(object.row, rows.require<ObjectRow>(keys::object(object.id_of_row())));
    }
    DFS_VALUE(const auto pool, pool_of_object(rows, id, object.row));
    if (pool) object.pool = cluster_.pool(*pool).name;
    const ObjectId stored = is_small_object(id) ? object.row.pack : object.id_of_row();
    if (stored == 0) {
      DFS_VALUE(object.bytes, rows.require<SmallBytesRow>(keys::small_bytes(id)));
      continue;
    }
    DFS_VALUE(object.saved, rows.get<SavedRow>(keys::saved(stored)));
    DFS_VALUE(const auto pack, rows.get<PackRow>(keys::pack(stored)));
    if (pack) object.pack_key = pack->key;
    if (lacks_objects_) DFS_CHECK(prefer_predecessor(rows, stored, object));
  }
  return all;
}

Result<std::string> PointPools::open(std::string_view purpose, const std::string& wrapped) const {
  const auto key = keys_.find(wrapped_with(wrapped));
  if (key != keys_.end()) return unwrap(key->second, purpose, wrapped);
  return Error{Code::corrupt, "the point lacks the key of its pool"};
}

bool PointPools::was_encrypted(const std::string& pool) const {
  return cluster_.pool_or_default(pool).encrypted;
}

// The row of a small object has no time and no checksum. But the key of a pack is random.
Result<bool> is_still_here(Rows& present, const PointObject& object, bool is_own_point) {
  const ObjectRow& former = object.row;
  DFS_VALUE(const auto row, present.get<ObjectRow>(keys::object(object.id)));
  if (!row || row->state != ObjectState::live || row->absence == Absence::lost) return false;
  if (row->stands_for != 0) return false;  // no file may name a successor
  if (object.forwarder || is_forwarder(object.id, *row)) {
    const ObjectRow& named = object.forwarder ? *object.forwarder : former;
    DFS_VALUE(const NumberedObject stored, follow_forwarder(present, object.id));
    return stored.row.absence != Absence::lost && content_size_of(*row) == content_size_of(named) &&
           row->crc32c == named.crc32c && row->created_ms == named.created_ms;
  }
  if (!is_small_object(object.id)) {
    return std::tie(row->size, row->crc32c, row->created_ms, row->seal) ==
           std::tie(former.size, former.crc32c, former.created_ms, former.seal);
  }
  if (row->pack == 0) {
    DFS_VALUE(const auto bytes, present.require<SmallBytesRow>(keys::small_bytes(object.id)));
    return same(bytes, object.bytes);
  }
  DFS_VALUE(const ObjectRow blocks, present.require<ObjectRow>(keys::object(row->pack)));
  DFS_VALUE(const PackRow pack, present.require<PackRow>(keys::pack(row->pack)));
  if (blocks.absence == Absence::lost) return false;
  if (row->size != (former.pack == 0 ? object.bytes.size() : former.size)) return false;
  return is_own_point || (pack.key == object.pack_key && row->pack_offset == former.pack_offset);
}

Result<PoolView> fitting_pool(const ClusterView& cluster, const std::string& name, bool encrypted) {
  const auto fits = [&](const PoolView& each) {
    return !each.retired && each.encrypted == encrypted;
  };
  const PoolView* const named = cluster.pool_named(name);
  if (named != nullptr && fits(*named)) return *named;
  for (const PoolView& pool : cluster.map().pools) {
    if (encrypted && fits(pool)) return pool;
  }
  return Error{Code::not_found,
               "it was encrypted, and no pool is; make one with dfsctl pool create --encrypted"};
}

}  // namespace dfs::retrieval
