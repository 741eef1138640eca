#include "actors/monitor/moves/move_queue.h"

#include <algorithm>

#include "actors/monitor/content/forwarders.h"
#include "actors/monitor/content/slice_tree.h"
#include "messages/crypto/customer_key.h"

namespace dfs {

namespace {

constexpr size_t kPacksOfBatchMax = 16;

// Whether the key of a pool encrypts the object.
Result<bool> has_pool_key(Rows& rows, ObjectId id, const ObjectRow& row) {
  if (row.pack != 0) {
    DFS_VALUE(const PackRow pack, rows.require<PackRow>(keys::pack(row.pack)));
    return pack.is_encrypted();
  }
  if (!is_small_object(id)) return row.seal.cipher != Cipher::none && !has_customer_key(row.seal);
  DFS_VALUE(const auto bytes, rows.require<SmallBytesRow>(keys::small_bytes(id)));
  return bytes.wrapped;
}

// A rebuild leaves encrypted objects in a plain pool. A pool keeps its plain objects when it gets a
// key.
Result<bool> encryption_fits(Rows& rows, ObjectId id, const ObjectRow& row, const PoolView& from,
                             const PoolView& to) {
  const bool has_server_key = wrapped_with(row.seal.key.bytes) == kServerKeyId;
  if (has_customer_key(row.seal) || has_server_key) return from.encrypted == to.encrypted;
  DFS_VALUE(const bool encrypted, has_pool_key(rows, id, row));
  return encrypted ? to.encrypted : !from.encrypted && !to.encrypted;
}

}  // namespace

bool has_blocks_outside(const ClusterView& cluster, const ObjectRow& row, PoolId pool) {
  return std::ranges::any_of(row.overrides, [&](const Override& each) {
    const GroupView* const group = cluster.group(each.group);
    return group != nullptr && group->pool != pool;
  });
}

// The heads cannot read what a customer's key encrypts.
Result<bool> needs_rewrite(Rows& rows, const ClusterView& cluster, const ObjectRow& row,
                           PoolId pool) {
  const PoolView& to = cluster.pool(pool);
  if (to.frames && !cluster.serves_frames()) return false;
  if (row.pack != 0) {
    DFS_VALUE(const PackRow pack, rows.require<PackRow>(keys::pack(row.pack)));
    return !has_format_of(to, pack, row);
  }
  const Seal& seal = row.seal;
  if (row.groups.empty() || row.size == 0 || has_customer_key(seal)) return false;
  if (seal.cipher != Cipher::none && seal.framed != to.frames) return true;
  return seal.compression.is_set() ? !to.compress : to.compress && !row.incompressible;
}

void MoveQueue::add(std::vector<ColdFile> files) {
  for (ColdFile& file : files) files_.push_back(std::move(file));
}

Result<void> MoveQueue::examine(Rows& rows, const ClusterView& cluster) {
  for (size_t slices = 0; has_files() && slices < kSlicesAtOnce; ++slices) {
    const Result<bool> ended = examine_first(rows, cluster, slices);
    if (ended && !*ended) break;
    // A former version may have ended since it was found. Its indexes are gone then.
    const bool has_expired = files_.front().ino == 0 && ended.code() == Code::corrupt;
    files_.pop_front();
    offset_ = 0;
    if (!ended && !has_expired) return ended.error();
  }
  return {};
}

// Returns whether it has reached the end of the file.
Result<bool> MoveQueue::examine_first(Rows& rows, const ClusterView& cluster, size_t& slices) {
  ColdFile& file = files_.front();
  if (file.ino != 0 && std::ranges::any_of(file.slices, is_index, &Slice::object)) {
    DFS_VALUE(auto now, rows.get<InodeRow>(keys::inode(file.ino)));
    if (!now) return true;
    file.slices = std::move(now->slices);
  }
  return visit_slices(rows, file.slices, offset_, UINT64_MAX,
                      [&](const Slice& slice) -> Result<bool> {
                        DFS_CHECK(examine_object(rows, cluster, slice.object));
                        offset_ = slice.end();
                        return ++slices < kSlicesAtOnce;
                      });
}

Result<void> MoveQueue::examine_object(Rows& rows, const ClusterView& cluster, ObjectId named) {
  const ColdFile& file = files_.front();
  const PoolView* const to = cluster.pool_named(file.pool.empty() ? kDefaultPool : file.pool);
  DFS_VALUE(auto row, rows.get<ObjectRow>(keys::object(named)));
  if (to == nullptr || !row || row->state != ObjectState::live) return {};
  const ObjectId id = is_forwarder(named, *row) ? row->slices.front().object : named;
  if (id != named) {
    DFS_VALUE(*row, rows.require<ObjectRow>(keys::object(id)));
  }
  if (row->absence == Absence::lost) return {};
  DFS_VALUE(const auto pool, pool_of_object(rows, id, *row));
  const bool is_there = pool == to->id && !has_blocks_outside(cluster, *row, to->id);
  DFS_VALUE(const bool rewrites, needs_rewrite(rows, cluster, *row, to->id));
  if (!pool || (is_there && !rewrites)) return {};
  const PoolView& from = cluster.pool(*pool);
  if (std::ranges::contains(file.colder, from.name)) return {};
  if (for_rules_ && !is_there && std::ranges::contains(row->left, to->id)) return {};
  DFS_VALUE(const bool fits, encryption_fits(rows, id, *row, from, *to));
  const auto is_it = [&](const MoveBatch::Item& item) { return item.move.object == id; };
  if (!fits) {
    refused_ = refused_ || !is_there;
  } else if (row->pack != 0) {
    members_ += packs_[{to->id, row->pack}].emplace(id, row->size).second ? 1 : 0;
  } else if (std::ranges::none_of(objects_, is_it)) {
    objects_.push_back({{id, to->id}, rewrites ? content_size_of(*row) : row->size, named});
  }
  return {};
}

MoveBatch MoveQueue::take(bool all) {
  if (!objects_.empty()) return take_objects();
  return members_ >= (all ? 1 : kMembersMax) ? take_members() : MoveBatch();
}

MoveBatch MoveQueue::take_objects() {
  MoveBatch batch;
  for (uint64_t bytes = 0; !objects_.empty(); objects_.pop_front()) {
    bytes += objects_.front().bytes;
    const bool is_full = batch.items.size() == kBatchObjectsMax || bytes > kBatchBytesMax;
    if (is_full && !batch.items.empty()) break;
    batch.items.push_back(objects_.front());
  }
  return batch;
}

MoveBatch MoveQueue::take_members() {
  MoveBatch batch{.of_members = true};
  const PoolId pool = packs_.begin()->first.first;
  uint64_t bytes = 0;
  for (size_t i = 0; i < kPacksOfBatchMax && !packs_.empty(); ++i) {
    if (packs_.begin()->first.first != pool) break;
    Sizes& members = packs_.begin()->second;
    for (; !members.empty(); members.erase(members.begin()), --members_) {
      const auto [id, size] = *members.begin();
      bytes += size + kTagBytes;
      if (bytes > kPackBytes || batch.items.size() == kPackMembersMax) return batch;
      batch.items.push_back({{id, pool}, size, id});
    }
    packs_.erase(packs_.begin());
  }
  return batch;
}

}  // namespace dfs
