#include "actors/monitor/content/sharing_rule.h"

#include "actors/monitor/tree/followers.h"
#include "actors/monitor/tree/tree.h"
#include "messages/crypto/customer_key.h"
#include "messages/reasons.h"

namespace dfs {

Error SharingRule::refusal(const std::string& path) {
  return {Code::conflict,
          shown(path) +
              " cannot share content that is stored in another way than its pool says: read it and "
              "put it there (dfsctl cat FROM | dfsctl put - TO), or upgrade this client",
          {{"path", path}, {"reason", reason::kPool}}};
}

Result<void> SharingRule::check(const InodeRow& source, const std::vector<Slice>& slices,
                                const std::string& pool, const std::string& path) {
  doubts_format_ = has_server_key_ = false;
  if (rows_.level() < kSafeDefaultsLevel) return {};
  if (!pools_) {
    DFS_VALUE(pools_, SafePools::load(rows_));
  }
  const SafePool& to = pools_->named(pool);
  if (!source.content.bytes.empty()) {
    const KeyId key = source.encrypted ? wrapped_with(source.content.bytes) : 0;
    DFS_VALUE(const bool fits, has_key_of(to, key, false));
    return fits ? Result<void>() : refusal(path);
  }
  const bool has_one_format = !to.row.frames && !to.row.had_frames && to.row.key == 0;
  if (!pools_->are_several() && has_one_format) return {};
  const auto fits = [&](ObjectId id, const ObjectRow& row) -> Result<bool> {
    DFS_VALUE(const bool is_there, has_pool(to, id, row));
    return is_there ? has_format(to.row, row) : false;
  };
  DFS_VALUE(const auto all_fit, all_objects(rows_, slices, looks_, fits));
  if (all_fit == true) return {};
  Error error = refusal(path);
  if (has_server_key_ && to.row.key == 0) error.cause["server_key"] = "yes";
  return error;
}

Result<void> SharingRule::note_copy(Ino ino) {
  return doubts_format_ ? mark_follower(rows_, ino, {.compresses = true}) : Result<void>();
}

// An object keeps its key when it moves to another encrypted pool. The keys of S3 suit each pool.
Result<bool> SharingRule::has_key_of(const SafePool& pool, KeyId key, bool is_in_pool) {
  if (!is_pool_key(key)) return key != 0 || pool.row.key == 0;
  if (pool.row.key == 0 || is_in_pool) return pool.row.key != 0;
  DFS_VALUE(const auto row, rows_.get<PoolKeyRow>(keys::pool_key(key)));
  return row && row->pool == pool.row.id;
}

// Equal copies in another pool do not suffice, because each pool may change later.
Result<bool> SharingRule::has_pool(const SafePool& pool, ObjectId id, const ObjectRow& row) {
  const auto is_it = [&](PoolId other) { return pools_->numbered(other).row.id == pool.row.id; };
  DFS_VALUE(const auto own, pool_of_object(rows_, id, row));
  DFS_VALUE(const KeyId key, key_of_object(rows_, id, row));
  has_server_key_ = has_server_key_ || key == kServerKeyId;
  DFS_VALUE(const bool is_held, is_object_held(rows_, id));
  if (is_held || (own && !is_it(*own))) return false;
  for (const Override& each : row.overrides) {
    DFS_VALUE(const auto group, rows_.get<GroupRow>(keys::group(each.group)));
    if (group && !is_it(group->pool)) return false;
  }
  return has_key_of(pool, key, own.has_value());
}

// What waits on the heads gets its format with its pack. A customer's key rules out compression.
Result<bool> SharingRule::has_format(const PoolRow& pool, const ObjectRow& row) {
  if (row.pack != 0) {
    DFS_VALUE(const PackRow pack, rows_.require<PackRow>(keys::pack(row.pack)));
    if (saved_by_frames(row.size, row.frames) > 0) return pool.compress;
    return !pool.compress || pack.compressed;
  }
  if (row.groups.empty() || has_customer_key(row.seal)) return true;
  if (row.seal.compression.is_set()) return pool.compress;
  doubts_format_ = doubts_format_ || (pool.compress && !row.incompressible);
  return true;
}

}  // namespace dfs
