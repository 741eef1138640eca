// What the table of a point says of content, and what that means in the living cluster.
#pragma once

#include <map>
#include <set>

#include "actors/monitor/retrieval/rows.h"
#include "actors/monitor/rows/cluster_view.h"
#include "actors/monitor/rows/vault_rows.h"
#include "messages/key_wrap.h"

namespace dfs::retrieval {

struct PointObject {
  ObjectId id = 0;
  ObjectRow row = {};        // for a forwarder, that of its successor
  std::string pool = {};     // empty: it has none
  SmallBytesRow bytes = {};  // of a small object on the heads
  // These are of the object with the blocks. For a member, that is its pack.
  std::optional<SavedRow> saved = {};
  Blob pack_key = {};
  std::optional<ObjectRow> forwarder = {};

  ObjectId id_of_row() const { return forwarder ? forwarder->slices.front().object : id; }
  bool is_encrypted() const { return has_pool_key() || row.seal.cipher != Cipher::none; }
  bool has_pool_key() const;
};

// The pools of a point, and their keys.
class PointPools {
 public:
  // These two block. `master` is as in PoolKeys, and `lacks_objects` as in LoadedPoint.
  static Result<PointPools> load(Table& point, const SealingKeys& master, bool lacks_objects);
  Result<std::vector<PointObject>> describe(Table& point, const std::set<ObjectId>& ids) const;

  Result<std::string> open(std::string_view purpose, const std::string& wrapped) const;
  bool was_encrypted(const std::string& pool) const;

 private:
  bool lacks_objects_ = false;
  ClusterView cluster_;
  std::map<KeyId, WrappingKey> keys_;
};

// Whether the living object with that number is proven to have the same bytes. `is_own_point` is as
// in OrderRow.
Result<bool> is_still_here(Rows& present, const PointObject& object, bool is_own_point);

// The pool with this name, if it takes content and is encrypted or plain as wanted. For encrypted
// content, any other encrypted pool will do too. Or `not_found`.
Result<PoolView> fitting_pool(const ClusterView& cluster, const std::string& name, bool encrypted);

}  // namespace dfs::retrieval
