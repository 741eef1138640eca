// How safe each pool is, and which pool and key an object has (safety.md).
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "actors/monitor/rows/rows.h"

namespace dfs {

struct SafePool {
  std::string name;
  PoolRow row;
  uint32_t copies = 0;  // after a restore from the vault: those that it will regain
  bool in_vault = true;

  bool is_as_safe_as(const SafePool& other) const {
    return copies >= other.copies && (in_vault || !other.in_vault);
  }
  // For a file with names in both. The vault counts more than copies: it heals, and outlives a
  // fire.
  bool outranks(const SafePool& other) const {
    return std::pair(in_vault, copies) > std::pair(other.in_vault, other.copies);
  }
};

// All pools, as they were before the command.
class SafePools {
 public:
  static Result<SafePools> load(Rows& rows);

  bool are_several() const { return pools_.size() > 1; }
  // These give the default pool if there is no such pool.
  const SafePool& named(const std::string& name) const;
  const SafePool& numbered(PoolId id) const;

 private:
  std::map<PoolId, SafePool> pools_;
  SafePool usual_;
  std::map<PoolId, PoolId> stand_ins_;
};

// Nothing for an index, and for a small object that stays on the heads for good.
Result<std::optional<PoolId>> pool_of_object(Rows& rows, ObjectId id, const ObjectRow& row);

inline constexpr KeyId kKeyOfCustomer = UINT64_MAX;
// What wraps the key or the bytes of an object; 0: it is plain.
Result<KeyId> key_of_object(Rows& rows, ObjectId id, const ObjectRow& row);
inline bool is_pool_key(KeyId key) {
  return key != 0 && key != kServerKeyId && key != kKeyOfCustomer;
}

// Whether `test` holds for each object with bytes that the slices name, also through indexes and
// forwarders. Each row that it reads costs one of `looks`. Nothing if these do not suffice.
using ObjectTest = std::function<Result<bool>(ObjectId, const ObjectRow&)>;
Result<std::optional<bool>> all_objects(Rows& rows, const std::vector<Slice>& slices, size_t& looks,
                                        const ObjectTest& test);

}  // namespace dfs
